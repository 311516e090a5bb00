// The command `grape request`.
#include "tools/grape/commands/run.h"
#include "tools/grape/input/line_reader.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::Session;

constexpr size_t kRequestBytesMax = 256u << 20;

void run_one(std::string_view json, Session& session, support::Output& out) {
    out.line(session.request(json).raw());
    out.finish();
}

// Runs one request per line and prints each result before reading the next line. If the first line
// is not complete JSON, the whole input is a single request.
void run_lines(Session& session, support::Output& out) {
    input::LineReader lines("-", kRequestBytesMax);
    std::string whole;
    uint64_t done = 0;
    for (std::string_view line; lines.next(line);) {
        if (line.find_first_not_of(" \t\r") == std::string_view::npos) continue;
        if (!whole.empty() || (done == 0 && !base::split_json(line).ok())) {
            whole += support::cat(line, "\n");
            if (whole.size() > kRequestBytesMax) throw lines.file().wrong("is longer than 256 MiB");
            continue;
        }
        try {
            run_one(line, session, out);
        } catch (const support::Failure& failure) {
            throw failure.reworded(lines.wrong(failure.message()).message());
        }
        ++done;
    }
    if (done == 0) run_one(whole, session, out);
}

}  // namespace

support::Exit run_request(const syntax::Arguments& arguments, support::Output& out) {
    Session session(arguments, requests::Access::write);
    const std::string json = arguments.text("JSON");
    if (json == "-") {
        run_lines(session, out);
    } else {
        run_one(json, session, out);
    }
    session.close();
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
