// The command `grape import`. Each request is atomic. If the import stops early (an invalid line,
// Ctrl-C, a full disk), all points before some position in the files have been imported and none
// after it. The error message says how many.
#include <algorithm>
#include <optional>
#include <set>

#include "tools/grape/commands/optimize.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/transfer/file_list.h"
#include "tools/grape/transfer/import_ids.h"
#include "tools/grape/transfer/target.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using requests::Session;
using support::cat;
using transfer::PointSource;

constexpr uint64_t kBatchDefault = 1000;
constexpr uint64_t kBatchMax = 100000;

// Shows each warning once. With --json, they are part of the result.
class Warnings {
  public:
    explicit Warnings(support::Output& out) : out_(out) {}

    void add(const std::vector<std::string>& warnings) {
        for (const std::string& each : warnings) {
            if (all_.insert(each).second) out_.hint("warning: " + each);
        }
    }
    std::string json() const { return cat("[", support::join(all_, ",", support::quote_any), "]"); }

  private:
    support::Output& out_;
    std::set<std::string> all_;
};

class Import {
  public:
    Import(const syntax::Arguments& arguments, Session& session, Warnings& warnings, bool shown)
        : arguments_(arguments),
          session_(session),
          warnings_(warnings),
          shown_(shown),
          batch_points_(arguments.number("batch", 1, kBatchMax).value_or(kBatchDefault)) {}

    void run(transfer::FileList& files) {
        const uint64_t before = count();
        for (bool has_more = true; has_more;) {
            const uint64_t earlier = points_;
            try {
                import_file(files.source());
            } catch (const support::Failure& failure) {
                throw told(failure);
            }
            files.source().check_end();  // resuming would not help
            try {
                has_more = files.advance(points_ - earlier);
            } catch (const support::Failure& failure) {
                throw told(failure);
            }
        }
        replaced_ = std::min(points_, before + points_ - std::min(before + points_, count()));
        was_empty_ = before == 0;
    }

    void report(support::Output& out) const {
        const double rate = seconds_ > 0 ? static_cast<double>(points_) / seconds_ : 0;
        if (out.json()) {
            out.line(cat("{\"points\":", points_, ",\"requests\":", requests_,
                         ",\"seconds\":", support::with_decimals(seconds_, 3),
                         ",\"points_per_second\":", support::with_decimals(rate, 0),
                         ",\"replaced\":", replaced_, ",\"without_vector\":", without_vector_,
                         ",\"warnings\":", warnings_.json(), "}"));
            return;
        }
        std::string line = cat("imported ", support::points_text(points_), " in ",
                               support::with_decimals(seconds_, 2), " s (",
                               support::grouped(static_cast<uint64_t>(rate)), " points/s)");
        if (replaced_ != 0) {
            line += cat("; ", support::grouped(replaced_), replaced_ == 1 ? " row" : " rows",
                        " replaced an earlier ", was_empty_ ? "row" : "row or point",
                        " with the same id");
        }
        if (without_vector_ != 0)
            line += cat("; ", support::points_text(without_vector_),
                        without_vector_ == 1 ? " has" : " have", " no vector");
        out.line(line);
    }

  private:
    uint64_t count() { return session_.on_collection("count_points")["count"].number(); }

    void import_file(PointSource& source) {
        warnings_.add(source.warnings());
        const transfer::Findings stored = transfer::stored_findings(session_);
        support::Progress progress("import", source.total(), shown_);
        const uint64_t earlier = points_;
        for (transfer::PointBatch batch;
             !support::interrupted() && source.next(batch_points_, batch);) {
            if (points_ == earlier) warnings_.add(source.findings().differences(stored));
            send(source, batch);
            progress.update(points_ - earlier, source.part_read());
        }
        seconds_ += progress.seconds();
        progress.clear();
        if (support::interrupted())
            throw support::Failure(support::Exit::interrupted, "interrupted");
        without_vector_ += source.findings().without_vector;
        warnings_.add(source.findings().differences(stored));
        warnings_.add(source.warnings());
    }

    // If the rows are refused, they are sent again as JSON, whose errors name the row of the file.
    void send_arrow(PointSource& source, const transfer::PointBatch& batch) {
        const std::string options =
            cat("{\"collection_name\":", support::quote(arguments_.text("COLLECTION")), ",",
                batch.body, "}");
        grape_error error = GRAPE_ERROR_INIT;
        const grape_status status =
            grape_upsert_arrow(session_.database().handle(), options.c_str(), &batch.rows->schema,
                               &batch.rows->array, nullptr, &error);
        if (status == GRAPE_E_INVALID || status == GRAPE_E_LIMIT)
            return source.repeat_without_arrow();
        if (status != GRAPE_OK)
            throw requests::failure_of(
                {status, error.message, error.detail, grape_error_reason(&error)});
        points_ += batch.count;
        ++requests_;
    }

    void send(PointSource& source, const transfer::PointBatch& batch) {
        if (batch.rows) return send_arrow(source, batch);
        const std::string request =
            request_text("upsert_points", arguments_.text("COLLECTION"), batch.body);
        try {
            session_.request(request, batch.blobs);
        } catch (const support::Failure& failure) {
            const size_t body_offset = request.size() - batch.body.size() - 2;
            const bool is_no_point =
                failure.reason() == "unknown_member" && failure.field().ends_with(']');
            throw failure.reworded(cat(
                transfer::placed_message(source, batch, body_offset, failure),
                is_no_point ? "; with --vector-field, the other fields become the payload" : ""));
        }
        points_ += batch.count;
        ++requests_;
    }

    // Adds to the message how many points were imported and how to resume.
    support::Failure told(const support::Failure& failure) const {
        const uint64_t done = arguments_.number("skip").value_or(0) + points_;
        std::string text = failure.message() + "; " + support::points_text(points_) + " imported";
        if (points_ > 0) text += ", resume with --skip " + std::to_string(done);
        support::Failure result = failure.reworded(text);
        result.set_points(points_);
        return result;
    }

    const syntax::Arguments& arguments_;
    Session& session_;
    Warnings& warnings_;
    const bool shown_;
    const uint64_t batch_points_;
    uint64_t points_ = 0, requests_ = 0, replaced_ = 0, without_vector_ = 0;
    bool was_empty_ = false;
    double seconds_ = 0;
};

// Prints the ids and payloads of the first points of a batch.
void show_points(const transfer::PointBatch& batch, support::Output& out) {
    constexpr size_t kShown = 3;
    const std::string body = cat("{", batch.body, "}");
    const support::Json request = support::Json::of(body);
    const std::vector<support::Json> points = request["points"].elements(),
                                     payloads = request["batch"]["payloads"].elements();
    for (size_t i = 0; i < std::min(kShown, points.size()); ++i)
        out.line(cat("{\"id\":", points[i]["id"].raw(), ",\"payload\":", points[i]["payload"].raw(),
                     "}"));
    for (size_t i = 0; i < std::min(kShown, payloads.size()); ++i)
        out.line(cat("{\"payload\":", payloads[i].raw(), "}"));
}

// Reads the files to their ends, but opens no database.
void try_reading(const syntax::Arguments& arguments, transfer::FileList& files, Warnings& warnings,
                 support::Output& out) {
    for (bool has_more = true; has_more;) {
        uint64_t points = 0;
        PointSource& source = files.source();
        const std::string settings =
            source.is_at_end() ? "{}" : cat("{", source.new_collection(arguments).members, "}");
        for (transfer::PointBatch batch; source.next(kBatchDefault, batch); points += batch.count) {
            if (points == 0) show_points(batch, out);
        }
        warnings.add(source.warnings());
        const uint64_t without = source.findings().without_vector;
        out.line(out.json()
                     ? cat("{\"file\":", support::quote_any(source.description()),
                           ",\"points\":", points, ",\"without_vector\":", without,
                           ",\"collection\":", settings, ",\"warnings\":", warnings.json(), "}")
                     : cat(source.description(), "; ", support::points_text(points), ", ", without,
                           " without a vector; a new collection would have ", settings));
        has_more = files.advance(points);
    }
}

}  // namespace

support::Exit run_import(const syntax::Arguments& arguments, support::Output& out) {
    if (arguments.has("from-qdrant")) return run_import_qdrant(arguments, out);
    refuse_qdrant_options(arguments);
    for (const syntax::Argument& argument : arguments.command().arguments) {
        if (!arguments.has(argument.name))
            throw arguments.wrong(cat(argument.name, ": required (", argument.help, ")"));
    }
    transfer::check_language(arguments);
    if (imports_documents(arguments)) return run_import_documents(arguments, out);
    transfer::FileList files(arguments);
    Warnings warnings(out);
    warnings.add(files.warnings());
    warnings.add(files.source().warnings());
    if (arguments.has("dry-run")) {
        try_reading(arguments, files, warnings, out);
        return support::Exit::ok;
    }
    const bool create = arguments.has("create");
    std::optional<support::Interrupts> interrupts(std::in_place);
    std::optional<transfer::NewCollection> wanted;
    if (create) wanted = files.source().new_collection(arguments);
    Session session(arguments, create ? requests::Access::create : requests::Access::write);
    transfer::prepare_collection(arguments, wanted, files.source().distance(), session);
    transfer::choose_ids(arguments, session, files.source());
    const bool shown = !out.json() && !arguments.has("quiet");
    Import import(arguments, session, warnings, shown);
    import.run(files);
    import.report(out);
    out.finish();
    interrupts.reset();  // all points are imported: Ctrl-C may now end the program
    if (!arguments.has("no-optimize")) optimize(session, arguments.text("COLLECTION"), shown);
    session.close();
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
