#include "tools/grape/transfer/file_list.h"

#include <algorithm>
#include <cerrno>

#include "core/base/system/command/owned_handle.h"
#include "tools/grape/documents/visibility.h"
#include "tools/grape/input/word_vectors.h"

namespace grape::cli::transfer {
namespace {

input::FileFormat format_of(const std::string& path, const syntax::Arguments& arguments) {
    if (is_other_database(path)) return input::FileFormat::table;
    if (path != "-" && is_folder(path)) {
        throw support::Failure(support::Exit::invalid,
                               path +
                                   ": is a directory, expected a file; name the files in it, or "
                                   "add --embedder for documents");
    }
    return input::file_format(path, arguments.text("format"));
}

// The files of a folder that is one table.
class ParquetFolder {
  public:
    // Large files are usually kept out of Git, so a rule such as *.parquet does not apply.
    ParquetFolder(const std::string& folder, bool ignores)
        : visibility_(folder, {.ignores = ignores, .spared_ending = ".parquet"}) {
        if (!add(folder, visibility_.root(), 0)) files = left_out = {};
    }

    std::vector<std::string> files;  // none if the folder has other files too
    std::vector<std::string> left_out;

  private:
    // Returns false if the folder has other files. Programs begin the names of their notes with _
    // or a dot. Delta Lake and Hudi also keep files of earlier versions, which only their logs tell
    // apart.
    bool add(const std::string& folder, const documents::Visibility::Place& place, size_t depth) {
        constexpr size_t kDepthMax = 16;
        std::vector<std::string> names;
        if (const int error = base::system::list({base::system::kNoHandle, folder.c_str()}, names))
            throw support::system_failure("cannot read", folder, error);
        std::ranges::sort(names);
        for (const std::string& name : names) {
            if (name == "_delta_log" || name == ".hoodie") return false;
            const bool is_partition = name.contains('=');
            if (name.starts_with('.') || (name.starts_with('_') && !is_partition)) continue;
            const std::string path = support::cat(folder, folder.ends_with('/') ? "" : "/", name);
            const bool is_subfolder = is_folder(path);
            if (is_subfolder ? !is_partition || depth == kDepthMax
                             : !name.ends_with(".parquet") && !name.ends_with(".pq"))
                return false;
            const documents::Visibility::Entry entry = visibility_.judge(place, name);
            if (entry.verdict != documents::Visibility::Verdict::visible) {
                left_out.push_back(path);
            } else if (!is_subfolder) {
                files.push_back(path);
            } else if (!add(path, entry.place, depth + 1)) {
                return false;
            }
        }
        return true;
    }

    documents::Visibility visibility_;
};

// Replaces a folder of Parquet files by these files.
std::vector<std::string> input_paths(const syntax::Arguments& arguments,
                                     std::vector<std::string>& warnings) {
    std::vector<std::string> out;
    for (const std::string& path : arguments.list("FILE")) {
        if (path == "-" || !is_folder(path)) {
            out.push_back(path);
            continue;
        }
        std::optional<ParquetFolder> folder(std::in_place, path, !arguments.has("no-ignore"));
        // Tools such as DVC write a rule for each file of a table.
        if (folder->files.empty() && !folder->left_out.empty()) folder.emplace(path, false);
        if (!folder->left_out.empty()) {
            const std::string text =
                support::cat("ignored files and links to hidden ones are left out: ",
                             support::join(folder->left_out, ", "), "; name them to import them");
            if (folder->files.empty()) throw support::Failure(support::Exit::invalid, text);
            warnings.push_back(text);
        }
        if (folder->files.empty()) out.push_back(path);
        out.insert(out.end(), folder->files.begin(), folder->files.end());
    }
    return out;
}

}  // namespace

bool is_folder(const std::string& path) {
    std::vector<std::string> names;
    const int error = base::system::list({base::system::kNoHandle, path.c_str()}, names);
    return error == 0 || error == EACCES;
}

bool is_other_database(const std::string& path) {
    const std::string chroma = path + "/chroma.sqlite3";
    return input::format_name(path) == "lance" ||
           check_right({base::system::kNoHandle, chroma.c_str()}, base::system::Right::none) == 0;
}

FileList::FileList(const syntax::Arguments& arguments)
    : arguments_(arguments),
      paths_(input_paths(arguments, warnings_)),
      rows_{arguments.number("skip").value_or(0), arguments.number("limit").value_or(UINT64_MAX)} {
    if (paths_.size() > 1 && arguments.has("payloads"))
        throw arguments.wrong("--payloads: only for one FILE");
    if (arguments.has("embedder") != arguments.has("text-field"))
        throw arguments.wrong("--embedder and --text-field: a file needs both or neither");
    arguments.has_one_of({"vector-field", "text-field"});
    for (size_t i = 1; i < paths_.size(); ++i) {
        const int error =
            check_right({base::system::kNoHandle, paths_[i].c_str()}, base::system::Right::none);
        if (error != 0 && paths_[i] != "-")
            throw support::system_failure("cannot open", paths_[i], error);
        format_of(paths_[i], arguments);
    }
    open_next();
    while (opened_ < paths_.size() && source_->is_at_end() && advance(0)) {
    }
}

void FileList::open_next() {
    const std::string& path = paths_[opened_++];
    input::FileFormat format = format_of(path, arguments_);
    const bool has_field = arguments_.has("vector-field") || arguments_.has("text-field");
    if (format == input::FileFormat::csv && !has_field && !arguments_.has("format") &&
        input::format_name(path) == "txt" && input::has_word_vectors(path))
        format = input::FileFormat::words;
    if (arguments_.has_one_of({"keep-column", "drop-column"}) && !has_field &&
        !arguments_.has("payloads") && format != input::FileFormat::table) {
        throw arguments_.wrong(
            "--keep-column and --drop-column: need --vector-field, --text-field or --payloads");
    }
    if (format == input::FileFormat::csv && !has_field) {
        if (arguments_.has("columns"))
            throw arguments_.wrong(
                "--columns: --vector-field must name the column with the vectors");
        source_ = make_column_source(std::make_unique<input::VectorFile>(path), arguments_, rows_);
        return;
    }
    if (input::has_only_vectors(format)) {
        source_ = make_column_source(std::make_unique<input::VectorFile>(path, format), arguments_,
                                     rows_);
        return;
    }
    input::ReadOptions options = read_options(arguments_, format);
    if (arguments_.has("payloads")) options.kept = options.dropped = {};  // they are for that file
    options.is_one_value = arguments_.text_or("format", input::format_name(path)) == "json";
    options.wants_arrow = !arguments_.has("payloads") && !arguments_.has("dry-run");
    std::unique_ptr<input::ObjectReader> objects = input::open_objects(path, format, options);
    if (format != input::FileFormat::table && arguments_.has("payloads") &&
        objects->defaults().vector_field.empty())
        throw arguments_.wrong(
            "--payloads: only for vector files; JSON lines contain their own payloads");
    source_ = make_line_source(std::move(objects), arguments_, rows_);
}

bool FileList::advance(uint64_t points) {
    source_->check_end();
    rows_ = {rows_.skip - source_->skipped(), rows_.limit - points};
    if (opened_ == paths_.size() || rows_.limit == 0) return false;
    const std::optional<uint64_t> next_id = source_->next_id();
    open_next();
    if (next_id.has_value() != source_->next_id().has_value())
        throw arguments_.wrong(paths_[opened_ - 1] + ": either all files or none must have ids");
    if (next_id) source_->number_from(*next_id + source_->skipped());
    return true;
}

}  // namespace grape::cli::transfer
