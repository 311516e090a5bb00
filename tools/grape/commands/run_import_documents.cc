// `grape import FOLDER --embedder`: keeps the passages of a folder's documents in a collection.
// Each passage has a hash of its file and the embedder. All passages of a file are replaced in one
// request.
#include <map>

#include "tools/grape/commands/optimize.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/support/embedder.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/transfer/documents.h"
#include "tools/grape/transfer/folder_names.h"
#include "tools/grape/transfer/target.h"

namespace grape::cli::commands {
namespace {

using support::cat;
using support::quote;

// FNV-1a, which is stored.
std::string hash_of(std::string_view text) {
    uint64_t hash = 0xcbf29ce484222325;
    for (const char each : text) hash = (hash ^ static_cast<uint8_t>(each)) * 0x100000001b3;
    return cat(hash);
}

std::string hash_of_document(const syntax::Arguments& arguments, const std::string& text) {
    return hash_of(cat(arguments.text("embedder"), '\n', text));
}

class FolderImport {
  public:
    FolderImport(const syntax::Arguments& arguments, requests::Session& session, std::string folder)
        : arguments_(arguments), session_(session), folder_(std::move(folder)) {
        for (std::string from = "null"; read_hashes(from);) {
        }
    }

    void add(const std::string& path) {
        const std::string text = transfer::read_document(path),
                          hash = hash_of_document(arguments_, text);
        const auto stored = hashes_.extract(path);
        const std::vector<transfer::Passage> passages = transfer::passages_of(text);
        if (stored.empty() ? passages.empty() : stored.mapped() == hash) {
            ++unchanged;
            return;
        }
        ++changed;
        files_.push_back(path);
        const std::string name = arguments_.text("using");
        for (size_t i = 0; i < passages.size(); ++i) {
            points_ +=
                cat(points_.empty() ? "" : ",", "{\"id\":", quote(cat(hash_of(path), '#', i)),
                    ",\"vector\":{", quote(name), ":{\"blob\":0,\"row\":", texts_.size(),
                    "}},\"payload\":{\"folder\":", quote(folder_), ",\"origin\":", origin_,
                    ",\"file\":", quote(path), ",\"line\":", passages[i].line, ",\"hash\":\"", hash,
                    "\",\"text\":", quote(passages[i].text), "}}");
            texts_.push_back(passages[i].text);
        }
        if (texts_.size() >= arguments_.number("batch", 1).value_or(1000)) write();
    }

    // Deletes the passages of the files that were not added.
    void finish() {
        deleted = hashes_.size();
        for (const auto& [path, hash] : hashes_) files_.push_back(path);
        write();
        if (!has_moved_) return;
        session_.on_collection(
            "set_payload", cat(R"("payload":{"origin":)", origin_,
                               R"(},"filter":{"must":[{"key":"folder","match":{"value":)",
                               quote(folder_), R"(}}],"must_not":[{"is_empty":{"key":"hash"}}]})"));
    }

    uint64_t changed = 0, unchanged = 0, deleted = 0, points = 0;

  private:
    bool read_hashes(std::string& from) {
        const support::Json page = session_.on_collection(
            "scroll_points",
            cat(R"("with_payload":["file","hash","origin"],"limit":10000,"offset":)", from,
                R"(,"filter":{"must":[{"key":"folder","match":{"value":)", quote(folder_), "}}]}"));
        for (const support::Json& point : page["points"].elements()) {
            hashes_[point["payload"]["file"].text()] = point["payload"]["hash"].text();
            has_moved_ = has_moved_ || quote(point["payload"]["origin"].text()) != origin_;
        }
        from = page["next_page_offset"].raw();
        return from != "null";
    }

    void write() {
        if (files_.empty()) return;
        std::vector<float> vectors;
        std::vector<grape_blob> blobs;
        if (!texts_.empty()) {
            vectors = support::embed_passages(arguments_.text("embedder"), texts_);
            blobs = {{vectors.data(), texts_.size(), 0, GRAPE_F32,
                      static_cast<uint32_t>(vectors.size() / texts_.size())}};
        }
        session_.on_collection(
            "batch_update",
            cat(R"("operations":[{"delete":{"filter":{"must":[{"key":"file","match":{"any":[)",
                support::join(files_, ",", quote),
                R"(]}}],"must_not":[{"is_empty":{"key":"folder"}},)",
                R"({"is_empty":{"key":"hash"}}]}}},{"upsert":{"points":[)", points_, "]}}]"),
            blobs);
        points += texts_.size();
        files_.clear();
        texts_.clear();
        points_.clear();
    }

    const syntax::Arguments& arguments_;
    requests::Session& session_;
    const std::string folder_;
    const std::string origin_ = quote(transfer::absolute_folder(folder_));
    std::map<std::string, std::string> hashes_;  // of the stored files that were not added yet
    std::vector<std::string> files_, texts_;     // of the next request
    std::string points_;
    bool has_moved_ = false;
};

void prepare(const syntax::Arguments& arguments, requests::Session& session,
             const support::Output& out) {
    if (arguments.has("create") && !session.has_collection(arguments.text("COLLECTION"))) {
        const size_t dim = support::embed_passages(arguments.text("embedder"), {"a"}).size();
        transfer::NewCollection wanted =
            transfer::collection_for({{arguments.text("using"), {dim}}}, arguments, "");
        wanted.indexes.emplace_back("file", "\"keyword\"");
        transfer::create_missing(wanted, session);
    }
    transfer::check_options(arguments, "", session, out);
}

}  // namespace

support::Exit run_import_documents(const syntax::Arguments& arguments, support::Output& out) {
    for (const char* name :
         {"payloads", "first-id", "append", "replace", "id-field", "vector-field", "text-field",
          "delimiter", "no-quotes", "columns", "type", "skip", "limit", "format"}) {
        if (arguments.has(name))
            throw arguments.wrong(cat("--", name, ": not allowed with a folder of documents"));
    }
    if (arguments.list("FILE").size() != 1)
        throw arguments.wrong("FILE: import one folder at a time");
    std::string path = arguments.text("FILE");
    while (path.size() > 1 && path.ends_with('/')) path.pop_back();
    while (path.starts_with("./")) path.erase(0, 2);
    transfer::Folder folder = transfer::list_documents(path);
    if (folder.other_files != 0)
        out.hint(
            cat("warning: files that are no regular texts, such as .md or .txt, are left out: ",
                folder.other_files));
    if (arguments.has("dry-run")) {
        for (const std::string& each : folder.documents) {
            const size_t passages = transfer::passages_of(transfer::read_document(each)).size();
            out.line(out.json() ? cat("{\"file\":", quote(each), ",\"points\":", passages, "}")
                                : cat(each, ": ", support::points_text(passages)));
        }
        return support::Exit::ok;
    }
    requests::Session session(
        arguments, arguments.has("create") ? requests::Access::create : requests::Access::write);
    prepare(arguments, session, out);
    const auto hash_of_file = [&](const std::string& file) {
        return hash_of_document(arguments, transfer::read_document(file));
    };
    if (transfer::is_name_taken(path, session, hash_of_file)) {
        path = transfer::absolute_folder(path);
        folder = transfer::list_documents(path);
        out.hint(cat("another folder has this name in the collection, so this one is ", path));
    }
    const bool shown = !out.json() && !arguments.has("quiet");
    support::Progress progress("import", 0, shown);
    FolderImport import(arguments, session, path);
    for (size_t i = 0; i < folder.documents.size(); ++i) {
        import.add(folder.documents[i]);
        if (import.points != 0)
            progress.update(import.points,
                            static_cast<double>(i) / static_cast<double>(folder.documents.size()));
    }
    import.finish();
    progress.clear();
    out.line(out.json() ? cat("{\"points\":", import.points, ",\"changed_files\":", import.changed,
                              ",\"unchanged_files\":", import.unchanged,
                              ",\"deleted_files\":", import.deleted, "}")
                        : cat("imported ", support::points_text(import.points),
                              "; files: ", import.changed, " new or changed, ", import.unchanged,
                              " unchanged, ", import.deleted, " deleted"));
    out.finish();
    if (!arguments.has("no-optimize")) optimize(session, arguments.text("COLLECTION"), shown);
    session.close();
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
