// The command `grape import`. Each request is atomic. If the import stops early (an invalid line,
// Ctrl-C, a full disk), all points before some position in the file have been imported and none
// after it. The error message says how many.
#include <algorithm>
#include <memory>
#include <optional>

#include "tools/grape/commands/optimize.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/input/vector_file.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/interrupts.h"
#include "tools/grape/support/progress.h"
#include "tools/grape/support/text.h"
#include "tools/grape/transfer/import_ids.h"
#include "tools/grape/transfer/point_source.h"

namespace grape::cli::commands {
namespace {

using requests::request_text;
using requests::Session;
using transfer::PointSource;

constexpr uint64_t kBatchDefault = 1000;
constexpr uint64_t kBatchMax = 100000;

// Creates the collection unless it exists, and its missing payload indexes.
void create_missing(const transfer::NewCollection& wanted, Session& session) {
    const bool exists = session.on_collection("collection_exists")["exists"].boolean();
    // An existing collection must have the same vectors as an exported one.
    if (!exists || wanted.exported) {
        session.on_collection("create_collection",
                              support::cat(wanted.members, ",\"if_not_exists\":true"));
    }
    std::vector<std::string> known;
    const support::Json info = session.on_collection("get_collection");
    for (const auto& [field, index] : info["payload_schema"].members()) known.push_back(field);
    for (const auto& [field, settings] : wanted.indexes) {
        if (std::find(known.begin(), known.end(), field) != known.end()) continue;
        session.on_collection(
            "create_field_index",
            support::cat("\"field_name\":", support::quote(field), ",\"field_schema\":", settings));
    }
}

// Checks the file, so that an invalid one does not leave a new database directory.
std::unique_ptr<PointSource> open_source(const syntax::Arguments& arguments) {
    const std::string path = arguments.text("FILE");
    const input::FileFormat format = input::file_format(path, arguments.text("format"));
    const bool csv = format == input::FileFormat::csv;
    if (csv && !arguments.has("vector-field")) {
        throw arguments.wrong(
            "CSV: --vector-field must name the column with the vectors; if they are in another "
            "file, import that file and name the CSV file with --payloads");
    }
    if (!csv && format != input::FileFormat::jsonl) {
        return transfer::make_column_source(std::make_unique<input::VectorFile>(path, format),
                                            arguments);
    }
    return transfer::make_line_source(
        input::open_objects(path, csv, transfer::csv_options(arguments)), arguments);
}

class Import {
  public:
    Import(const syntax::Arguments& arguments, Session& session, PointSource& source, bool shown)
        : arguments_(arguments),
          session_(session),
          source_(source),
          batch_points_(arguments.number("batch", 1, kBatchMax).value_or(kBatchDefault)),
          progress_("import", source.total(), shown) {}

    void run() {
        try {
            for (transfer::PointBatch batch;
                 !support::interrupted() && source_.next(batch_points_, batch);) {
                send(batch);
                progress_.update(points_, source_.part_read());
            }
        } catch (const support::Failure& failure) {
            progress_.clear();
            throw told(failure);
        }
        seconds_ = progress_.seconds();
        progress_.clear();
        if (support::interrupted())
            throw told(support::Failure(support::Exit::interrupted, "interrupted"));
    }

    void report(support::Output& out) const {
        const double rate = seconds_ > 0 ? static_cast<double>(points_) / seconds_ : 0;
        if (out.json()) {
            out.line(support::cat("{\"points\":", points_, ",\"requests\":", requests_,
                                  ",\"seconds\":", support::with_decimals(seconds_, 3),
                                  ",\"points_per_second\":", support::with_decimals(rate, 0), "}"));
        } else {
            out.line(support::cat("imported ", support::points_text(points_), " in ",
                                  support::with_decimals(seconds_, 2), " s (",
                                  support::grouped(static_cast<uint64_t>(rate)), " points/s)"));
        }
    }

  private:
    void send(const transfer::PointBatch& batch) {
        const std::string request =
            request_text("upsert_points", arguments_.text("COLLECTION"), batch.body);
        try {
            session_.request(request, batch.blobs);
        } catch (const support::Failure& failure) {
            const size_t body_offset = request.size() - batch.body.size() - 2;
            throw failure.reworded(transfer::placed_message(source_, batch, body_offset, failure));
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
    PointSource& source_;
    uint64_t batch_points_;
    support::Progress progress_;
    uint64_t points_ = 0;
    uint64_t requests_ = 0;
    double seconds_ = 0;
};

}  // namespace

support::Exit run_import(const syntax::Arguments& arguments, support::Output& out) {
    if (arguments.has("from-qdrant")) return run_import_qdrant(arguments, out);
    refuse_qdrant_options(arguments);
    for (const syntax::Argument& argument : arguments.command().arguments) {
        if (!arguments.has(argument.name))
            throw arguments.wrong(support::cat(argument.name, ": required (", argument.help, ")"));
    }
    const std::unique_ptr<PointSource> source = open_source(arguments);
    for (const std::string& warning : source->warnings()) out.hint("warning: " + warning);
    const bool create = arguments.has("create");
    std::optional<support::Interrupts> interrupts(std::in_place);
    const transfer::NewCollection wanted =
        create ? source->new_collection(arguments) : transfer::NewCollection();
    Session session(arguments, create ? requests::Access::create : requests::Access::write);
    if (create) {
        create_missing(wanted, session);
    } else {
        session.on_collection("get_collection");  // fails if it does not exist
    }
    transfer::choose_ids(arguments, session, *source);
    const bool shown = !out.json() && !arguments.has("quiet");
    Import import(arguments, session, *source, shown);
    import.run();
    source->check_end();
    import.report(out);
    out.finish();
    interrupts.reset();  // all points are imported: Ctrl-C may now end the program
    if (!arguments.has("no-optimize")) optimize(session, arguments.text("COLLECTION"), shown);
    session.close();
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
