// `grape import FOLDER --embedder`: keeps the passages of documents in a collection. Each passage
// has a hash of its file and the embedder, so unchanged files are not read again.
//
// Invariants: a file loses its passages only if it is deleted, ignored, excluded or read again.
// Without --allow-empty, a vacant folder (vacant_folders.h) keeps its passages.
#include <algorithm>
#include <map>
#include <set>

#include "core/base/system/files.h"
#include "tools/grape/commands/optimize.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/documents/listing.h"
#include "tools/grape/documents/passage_writer.h"
#include "tools/grape/documents/vacant_folders.h"
#include "tools/grape/input/file_format.h"
#include "tools/grape/support/embedder.h"
#include "tools/grape/support/program.h"
#include "tools/grape/transfer/file_list.h"
#include "tools/grape/transfer/folder_names.h"
#include "tools/grape/transfer/target.h"

namespace grape::cli::commands {
namespace {

using support::cat;
using support::quote;

constexpr uint64_t kDocumentMbDefault = 20, kDocumentMbMax = 200;
constexpr const char* kOnlyForDocuments[] = {"include", "exclude", "allow-empty", "encoding",
                                             "max-size"};

// A folder, or some files in it that the user has named.
struct DocumentSource {
    std::string folder;
    std::vector<std::string> names;  // none: the whole folder
};

std::vector<DocumentSource> document_sources(const syntax::Arguments& arguments) {
    std::vector<DocumentSource> out;
    for (std::string path : arguments.list("FILE")) {
        quote(path);  // checks the encoding
        base::system::Attributes found;
        if (const int error = read_attributes({base::system::kNoHandle, path.c_str()}, found))
            throw support::system_failure("cannot open", path, error);
        if (found.kind == base::system::Attributes::Kind::other)
            throw support::Failure(support::Exit::invalid, path + ": is a pipe or a device");
        while (path.size() > 1 && path.ends_with('/')) path.pop_back();
        while (path.starts_with("./")) path.erase(0, path.find_first_not_of('/', 1));
        if (found.kind == base::system::Attributes::Kind::directory) {
            out.push_back({path, {}});
            continue;
        }
        const size_t end = path.find_last_of(base::system::kSeparators);
        const std::string folder = end == path.npos ? "." : path.substr(0, end);
        if (out.empty() || out.back().folder != folder || out.back().names.empty())
            out.push_back({folder, {}});
        out.back().names.push_back(path.substr(end + 1));
    }
    return out;
}

// Returns "a, b, c, d, e and 7 more".
std::string some_paths(std::vector<std::string> paths) {
    constexpr size_t kShown = 5;
    const size_t more = paths.size() - std::min(paths.size(), kShown);
    paths.resize(paths.size() - more);
    return support::join(paths, ", ") + (more == 0 ? std::string() : cat(" and ", more, " more"));
}

// Whether the set contains the path, or a folder above it.
bool covers(const std::set<std::string>& paths, std::string path) {
    while (!paths.contains(path)) {
        const size_t end = path.rfind('/');
        if (end == path.npos) return false;
        path.resize(end);
    }
    return true;
}

// Patterns begin within the folder. But a shell completes them to paths such as docs/drafts or
// ./drafts, and those files must not be imported either.
documents::Patterns excluded_in(const std::string& folder, const syntax::Arguments& arguments) {
    documents::Patterns out;
    for (const std::string& each : arguments.list("exclude")) {
        out.add(each);
        for (const std::string& start :
             {folder, "./" + folder, transfer::absolute_folder(folder), std::string(".")}) {
            if (each.starts_with(start + '/')) out.add(each.substr(start.size()));
        }
    }
    return out;
}

class DocumentImport {
  public:
    DocumentImport(const syntax::Arguments& arguments, support::Output& out)
        : arguments_(arguments),
          out_(out),
          reader_({arguments.text("embedder"), arguments.text("encoding"),
                   arguments.number("max-size", 1, kDocumentMbMax).value_or(kDocumentMbDefault)}),
          progress_("import", 0, is_shown()) {
        for (const std::string& each : arguments.list("include")) selection_.included.add(each);
        selection_.database = arguments.text("DATABASE");
        selection_.ignores = !arguments.has("no-ignore");
    }

    bool is_shown() const { return !out_.json() && !arguments_.has("quiet"); }

    // Finds the changed and the deleted files. Without a session, all files count as new.
    void plan(DocumentSource source, requests::Session* session) {
        progress_.update(0, 0);
        documents::Selection selection = selection_;
        selection.excluded = excluded_in(source.folder, arguments_);
        if (session != nullptr && is_name_taken(source.folder, *session)) {
            source.folder = transfer::absolute_folder(source.folder);
            out_.hint(cat("another folder has this name in the collection, so this one is ",
                          source.folder));
        }
        documents::Listing listing;
        if (source.names.empty()) listing = documents::list_documents(source.folder, selection);
        for (const std::string& name : source.names)
            listing.documents.push_back(cat(source.folder, '/', name));
        StoredFiles stored;
        if (session != nullptr) stored = read_stored(source, listing.documents, *session);
        for (const std::string& path : listing.documents) {
            const auto old = stored.find(path);
            if (seen_.insert(path).second)
                plan_file(source, path, old == stored.end() ? nullptr : &old->second);
        }
        if (!source.names.empty()) return;
        plan_missing(source.folder, listing, stored);
        name_left_out(source.folder, listing);
    }

    void name_left_out(const std::string& folder, const documents::Listing& listing) {
        const std::string hint = cat(" matches nothing in ", folder, "; patterns begin within it");
        if (arguments_.has("include") && listing.documents.empty()) warn("--include" + hint);
        if (arguments_.has("exclude") && listing.excluded.empty()) warn("--exclude" + hint);
        if (!listing.others.empty()) {
            warn(cat("files of unknown kinds are left out: ", some_paths(listing.others),
                     "; --include reads them as text"));
        }
        if (!listing.hidden_links.empty()) {
            warn(cat("links to hidden files are left out: ", some_paths(listing.hidden_links),
                     "; name them to import them"));
        }
        if (!listing.ignored.empty() && is_shown())
            note(cat("ignored: ", some_paths(listing.ignored), "; --no-ignore imports them"));
    }

    void show_passages() {
        for (Change& change : changes_) {
            if (!read(change)) continue;
            const std::string& path = change.file.document.path;
            const size_t count = std::exchange(change.file.passages, {}).size();
            out_.line(out_.json() ? cat("{\"file\":", quote(path), ",\"points\":", count, "}")
                                  : cat(path, ": ", support::points_text(count)));
        }
        progress_.clear();
        if (out_.json() && !warnings_.empty()) out_.line(cat("{", problems_json(), "}"));
    }

    void write(requests::Session& session) {
        if (is_shown() && !changes_.empty())
            note(cat("import: reading ", support::grouped(changes_.size()),
                     changes_.size() == 1 ? " file" : " files"));
        progress_.update(0, 0);
        documents::PassageWriter writer(arguments_, session, progress_);
        double total = 0, done = 0;
        for (const Change& change : changes_) total += weight_of(change.file.document);
        for (Change& change : changes_) {
            change.file.first_part = done / total;
            done += weight_of(change.file.document);
            change.file.last_part = done / total;
            if (!read(change)) continue;
            if (change.file.passages.empty() && !change.is_stored) {
                ++unchanged_;
                continue;
            }
            ++changed_;
            writer.add(std::move(change.file));
        }
        for (const std::string& path : deleted_) {
            documents::PassageWriter::File file;
            file.document.path = path;
            writer.add(std::move(file));
        }
        writer.finish();
        for (const std::string& folder : moved_) {
            session.on_collection(
                "set_payload",
                cat(R"("payload":{"origin":)", quote(transfer::absolute_folder(folder)),
                    R"(},"filter":{"must":[{"key":"folder","match":{"value":)", quote(folder),
                    R"(}}],"must_not":[{"is_empty":{"key":"hash"}}]})"));
        }
        progress_.clear();
        report(writer.points());
    }

    // Throws the first error of a file or folder that the user has named.
    void check_named_files() const {
        if (named_failure_) throw support::Failure(*named_failure_);
    }

  private:
    struct Stored {
        std::string hash, folder, origin;
    };
    using StoredFiles = std::map<std::string, Stored>;
    struct Change {
        documents::PassageWriter::File file;
        bool is_stored = false, is_named = false;
    };

    // Estimates the bytes of text, to show the progress.
    static double weight_of(const documents::Document& document) {
        return 500 + static_cast<double>(document.size_bytes) / (document.needs_python ? 5 : 1);
    }

    bool is_name_taken(const std::string& folder, requests::Session& session) const {
        return transfer::is_name_taken(folder, session, [this](const std::string& path) {
            try {
                return reader_.inspect(path, true).hash;
            } catch (const support::Failure&) {
                return std::string();
            }
        });
    }

    StoredFiles read_stored(const DocumentSource& source, const std::vector<std::string>& paths,
                            requests::Session& session) {
        const std::string origin = transfer::absolute_folder(source.folder);
        // The import of a folder above or below this one may have stored some of its files.
        const std::string conditions =
            source.names.empty()
                ? cat(R"({"key":"folder","match":{"value":)", quote(source.folder),
                      R"(}},{"key":"file","match":{"prefix":)", quote(source.folder + '/'), "}}")
                : cat(R"({"key":"file","match":{"any":[)", support::join(paths, ",", quote), "]}}");
        StoredFiles out;
        std::string from = "null";
        do {
            const support::Json page = session.on_collection(
                "scroll_points",
                cat(R"("with_payload":["file","hash","folder","origin"],"limit":10000,"offset":)",
                    from, R"(,"filter":{"should":[)", conditions,
                    R"(],"must_not":[{"is_empty":{"key":"hash"}},{"is_empty":{"key":"folder"}}]})"));
            for (const support::Json& point : page["points"].elements()) {
                const support::Json payload = point["payload"];
                const Stored file{payload["hash"].text(), payload["folder"].text(),
                                  payload["origin"].text()};
                if (file.folder == source.folder && file.origin != origin)
                    moved_.insert(file.folder);
                const std::string path = payload["file"].text();
                const bool is_here = file.folder == source.folder || !source.names.empty() ||
                                     (path.starts_with(file.folder) &&
                                      file.origin + path.substr(file.folder.size()) ==
                                          origin + path.substr(source.folder.size()));
                if (is_here) out[path] = file;
            }
            from = page["next_page_offset"].raw();
        } while (from != "null");
        return out;
    }

    void plan_file(const DocumentSource& source, const std::string& path, const Stored* stored) {
        Change change{{}, stored != nullptr, !source.names.empty()};
        try {
            change.file.document = reader_.inspect(path, change.is_named);
        } catch (const support::Failure& failure) {
            return skip(failure, change);
        }
        if (stored != nullptr && stored->hash == change.file.document.hash) {
            ++unchanged_;
            return;
        }
        if (stored == nullptr) new_hashes_.insert(change.file.document.hash);
        // A single file stays part of the folder with which it was imported.
        change.file.folder = stored != nullptr ? stored->folder : source.folder;
        change.file.origin = transfer::absolute_folder(change.file.folder);
        reader_.prepare(change.file.document);
        changes_.push_back(std::move(change));
    }

    // Decides about the stored files that are not among the documents.
    void plan_missing(const std::string& folder, const documents::Listing& listing,
                      const StoredFiles& stored) {
        std::set<std::string> unreadable, unread(listing.others.begin(), listing.others.end()),
            unwanted(listing.ignored.begin(), listing.ignored.end());
        unread.insert(listing.unselected.begin(), listing.unselected.end());
        unwanted.insert(listing.excluded.begin(), listing.excluded.end());
        unwanted.insert(listing.hidden_links.begin(), listing.hidden_links.end());
        for (const documents::Listing::Problem& problem : listing.unreadable) {
            unreadable.insert(problem.path);
            const auto inside = stored.lower_bound(problem.path + '/');
            const bool is_stored =
                stored.contains(problem.path) ||
                (inside != stored.end() && inside->first.starts_with(problem.path + '/'));
            skip({support::Exit::io, problem.message}, {{}, is_stored, false});
        }
        using Fate = documents::VacantFolders::Fate;
        documents::VacantFolders folders(listing);
        std::vector<std::string> kept, dropped, lost;
        for (const auto& [path, file] : stored) {
            if (covers(unreadable, path) || seen_.contains(path)) {
                folders.add(path, Fate::stays);
            } else if (covers(unread, path) || covers(unwanted, path)) {
                if (file.folder != folder) continue;  // another import has chosen it
                const bool stays = covers(unread, path);
                (stays ? kept : lost).push_back(path);
                folders.add(path, stays ? Fate::stays : Fate::left_out);
            } else {
                lost.push_back(path);
                if (!new_hashes_.contains(file.hash)) folders.add(path, Fate::gone);
            }
        }
        const std::set<std::string> vacant = skip_vacant(folder, folders);
        for (const std::string& path : lost) {
            if (covers(vacant, path)) continue;
            if (covers(unwanted, path)) dropped.push_back(path);
            deleted_.insert(path);
        }
        if (!kept.empty())
            warn(cat("files that are not selected keep their old passages: ", some_paths(kept)));
        if (!dropped.empty())
            warn(cat("ignored and excluded files lose their passages: ", some_paths(dropped)));
    }

    // Returns the folders that keep their passages although their documents are gone.
    std::set<std::string> skip_vacant(const std::string& root,
                                      const documents::VacantFolders& folders) {
        std::set<std::string> paths;
        if (arguments_.has("allow-empty")) return paths;
        for (const auto& [path, lost_files] : folders.find()) {
            paths.insert(path);
            skip({support::Exit::invalid,
                  cat(path, ": all imported files (", support::grouped(lost_files),
                      ") are gone or left out; if no drive is missing, --allow-empty deletes ",
                      "their passages")},
                 {{}, true, path == root});
        }
        return paths;
    }

    bool read(Change& change) {
        std::vector<std::string> warnings;
        try {
            change.file.passages = reader_.read(change.file.document, warnings);
        } catch (const support::Failure& failure) {
            skip(failure, change);
            return false;
        }
        for (const std::string& each : warnings) warn(each);
        return true;
    }

    void skip(const support::Failure& failure, const Change& change) {
        ++skipped_;
        if (change.is_named && !named_failure_) {
            named_failure_ = failure;
            return;
        }
        warn(cat(failure.message(),
                 change.is_stored ? "; skipped, and its old passages are kept" : "; skipped"));
    }

    void note(const std::string& text) {
        progress_.clear();
        out_.hint(text);
    }

    void warn(const std::string& text) {
        warnings_.push_back(text);
        note("warning: " + text);
    }

    std::string problems_json() const {
        return cat("\"skipped_files\":", skipped_, ",\"warnings\":[",
                   support::join(warnings_, ",", support::quote_any), "]");
    }

    void report(uint64_t points) {
        out_.line(out_.json()
                      ? cat("{\"points\":", points, ",\"changed_files\":", changed_,
                            ",\"unchanged_files\":", unchanged_,
                            ",\"deleted_files\":", deleted_.size(), ",", problems_json(), "}")
                      : cat("imported ", support::points_text(points), "; files: ", changed_,
                            " new or changed, ", unchanged_, " unchanged, ", deleted_.size(),
                            " deleted",
                            skipped_ == 0 ? std::string() : cat(", ", skipped_, " skipped")));
    }

    const syntax::Arguments& arguments_;
    support::Output& out_;
    documents::Selection selection_;
    documents::Reader reader_;
    support::Progress progress_;
    std::vector<Change> changes_;
    std::set<std::string> seen_, deleted_;  // files
    std::set<std::string> moved_;           // folders
    std::set<std::string> new_hashes_;      // show that a file has only moved
    std::vector<std::string> warnings_;
    std::optional<support::Failure> named_failure_;
    uint64_t changed_ = 0, unchanged_ = 0, skipped_ = 0;
};

void prepare(const syntax::Arguments& arguments, requests::Session& session) {
    std::optional<transfer::NewCollection> wanted;
    if (arguments.has("create") && !session.has_collection(arguments.text("COLLECTION"))) {
        const size_t dim = support::embed_passages(arguments.text("embedder"), {"a"}).size();
        wanted = transfer::collection_for({{arguments.text("using"), {dim}}}, arguments, "");
        wanted->indexes.emplace_back("file", "\"keyword\"");
    }
    transfer::prepare_collection(arguments, wanted, "", session);
}

void check_document_options(const syntax::Arguments& arguments) {
    for (const char* name :
         {"payloads", "first-id", "append", "replace", "id-field", "vector-field", "text-field",
          "delimiter", "no-quotes", "multiline", "columns", "type", "skip", "limit", "format",
          "keep-column", "drop-column"}) {
        if (arguments.has(name))
            throw arguments.wrong(cat("--", name, ": not allowed with documents"));
    }
    if (!arguments.has("encoding")) return;
    const std::string name = arguments.text("encoding");
    if (!support::run_program(support::python_words("--encoding", {"encoding", name}), ""))
        throw arguments.wrong("--encoding: expected a name such as windows-1251 or shift_jis");
}

}  // namespace

bool imports_documents(const syntax::Arguments& arguments) {
    const std::string first = arguments.list("FILE").front();
    if (arguments.has("embedder") && first != "-" && !transfer::is_other_database(first)) {
        const bool has_table_name = input::format_named(input::format_name(first)) &&
                                    !documents::kind_of(first) && !transfer::is_folder(first);
        if (!has_table_name && !arguments.has("text-field") && !arguments.has("format"))
            return true;
    }
    for (const char* name : kOnlyForDocuments) {
        if (arguments.has(name))
            throw arguments.wrong(cat("--", name, ": only for documents, with --embedder"));
    }
    return false;
}

support::Exit run_import_documents(const syntax::Arguments& arguments, support::Output& out) {
    check_document_options(arguments);
    const std::vector<DocumentSource> sources = document_sources(arguments);
    DocumentImport import(arguments, out);
    if (arguments.has("dry-run")) {
        for (const DocumentSource& source : sources) import.plan(source, nullptr);
        import.show_passages();
        out.finish();
    } else {
        requests::Session session(arguments, arguments.has("create") ? requests::Access::create
                                                                     : requests::Access::write);
        prepare(arguments, session);
        for (const DocumentSource& source : sources) import.plan(source, &session);
        import.write(session);
        out.finish();
        if (!arguments.has("no-optimize"))
            optimize(session, arguments.text("COLLECTION"), import.is_shown());
        session.close();
    }
    import.check_named_files();
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
