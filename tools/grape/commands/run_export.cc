// The command `grape export`.
#include <algorithm>

#include "core/base/system/files.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/filter_option.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"
#include "tools/grape/transfer/export_file.h"
#include "tools/grape/transfer/export_header.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using requests::Session;

// The number of points per request depends on their size, so that a reply stays near kPageBytes.
constexpr uint64_t kPagePoints = 1000;
constexpr uint64_t kPageBytes = 8u << 20;

// Reads all requests from the same state of the database, even if other programs write meanwhile.
// A cluster cannot do that.
class Snapshot {
  public:
    explicit Snapshot(Session& session) : session_(session) {
        const char* const begin =
            R"({"begin_transaction":{"read_only":true,"timeout_ms":3600000}})";
        try {
            id_ = session.request(begin)["transaction"].raw();
        } catch (const support::Failure& failure) {
            if (failure.status() != GRAPE_E_UNSUPPORTED) throw;
        }
    }

    bool is_one_state() const { return !id_.empty(); }

    support::Json request(std::string_view operation, const std::string& collection,
                          std::string_view members) {
        std::string text = request_text(operation, collection, members);
        if (!is_one_state()) return session_.request(text);
        text.pop_back();
        return session_.request(support::cat(text, ",\"transaction\":", id_, "}"));
    }

    void end() {
        if (!is_one_state()) return;
        session_.request(support::cat("{\"rollback_transaction\":{},\"transaction\":", id_, "}"));
    }

  private:
    Session& session_;
    std::string id_;
};

// Throws a Failure if the name promises another format than JSON lines or Parquet.
void check_name(const std::string& path) {
    std::string_view name = path;
    name.remove_prefix(name.find_last_of(base::system::kSeparators) + 1);
    if (name.ends_with(".gz") && !name.ends_with(".parquet.gz")) name.remove_suffix(3);
    const size_t dot = name.rfind(name.ends_with(".parquet.gz") ? ".parquet" : ".");
    if (dot == std::string_view::npos || dot == 0) return;
    const std::string ending = support::lowered(name.substr(dot));
    for (const char* other :
         {".csv", ".tsv", ".json", ".npy", ".npz", ".fvecs", ".bvecs", ".parquet.gz", ".arrow",
          ".feather", ".xlsx", ".zip", ".xz", ".zst", ".bz2"}) {
        if (ending != other) continue;
        throw support::Failure(
            support::Exit::invalid,
            support::cat(path, ": export writes JSON lines, not ", ending,
                         "; use a name that ends with .jsonl, .jsonl.gz or .parquet"));
    }
}

void write_points(const std::string& collection, const std::string& filter, uint64_t total,
                  Snapshot& snapshot, support::Progress& progress, transfer::ExportFile& file) {
    uint64_t done = 0;
    uint64_t limit = 100;
    for (std::string from; from != "null";) {
        if (support::interrupted()) {
            throw support::Failure(support::Exit::interrupted, "interrupted; nothing was exported");
        }
        const support::Json page = snapshot.request(
            "scroll_points", collection,
            support::cat("\"with_payload\":true,\"with_vector\":true,\"limit\":", limit, filter,
                         from.empty() ? "" : ",\"offset\":", from));
        const std::vector<support::Json> points = page["points"].elements();
        for (const support::Json& point : points) file.line(point.raw());
        done += points.size();
        if (done > 0) progress.update(done, static_cast<double>(done) / static_cast<double>(total));
        const uint64_t bytes = page.raw().size();
        limit =
            std::clamp<uint64_t>(limit * kPageBytes / std::max<uint64_t>(bytes, 1), 1, kPagePoints);
        from = page["next_page_offset"].raw();
    }
    // The header has the number of points.
    if (snapshot.is_one_state() || done == total) return;
    throw support::Failure(support::Exit::busy,
                           "the collection has changed during the export; stop its writers, or "
                           "export a copy from grape backup");
}

}  // namespace

support::Exit run_export(const syntax::Arguments& arguments, support::Output& out) {
    const std::string collection = arguments.text("COLLECTION");
    const std::string path = arguments.text("FILE");
    check_name(path);
    if (path == "-" && out.columns() > 0) {
        throw arguments.wrong("FILE: stdout is a terminal; redirect it or name a file");
    }
    const std::string filter = requests::filter_member(arguments);
    Session session(arguments, requests::Access::read);
    Snapshot snapshot(session);
    if (!snapshot.is_one_state())
        out.hint("note: a cluster exports each page as it is then; grape backup copies one moment");
    const uint64_t points =
        snapshot.request("count_points", collection, "\"exact\":true" + filter)["count"].number();
    if (points == 0) requests::hint_at_fields(arguments, session, out);
    const std::string header = transfer::export_header(
        session.request(request_text("get_collection", collection)), points);
    transfer::ExportFile file(path, arguments.text("DATABASE"));
    const support::Interrupts interrupts;  // Ctrl-C deletes the incomplete file
    support::Progress progress("export", points, !out.json() && !arguments.has("quiet"));
    file.line(header);
    write_points(collection, filter, points, snapshot, progress, file);
    snapshot.end();
    file.finish();
    const double seconds = progress.seconds();
    progress.clear();
    if (path != "-") out.timed_points("exported", points, seconds);
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
