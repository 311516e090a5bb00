// The command `grape inspect`.
#include <algorithm>
#include <map>

#include "tools/grape/commands/run.h"
#include "tools/grape/inspect/inspect.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/json.h"

namespace grape::cli::commands {
namespace {

using inspect::DirectoryReport;
using inspect::FileReport;

void write_file(const FileReport& file, base::JsonWriter& json) {
    json.begin_object().key("path").value(file.path).key("kind").value(file.kind);
    json.key("size_bytes").value(file.size_bytes);
    for (const inspect::Fact& fact : file.facts) {
        json.key(fact.name).raw(fact.is_number ? fact.value : support::quote_any(fact.value));
    }
    if (!file.problem.empty()) json.key("problem").value(file.problem);
    json.end_object();
}

std::string report_json(const DirectoryReport& report, uint64_t size_bytes) {
    std::string text;
    base::JsonWriter json(text);
    json.begin_object().key("size_bytes").value(size_bytes).key("files").begin_array();
    for (const FileReport& file : report.files) write_file(file, json);
    json.end_array().end_object();
    return text;
}

std::string facts_text(const FileReport& file) {
    if (!file.problem.empty()) return "DAMAGED: " + file.problem;
    std::string text;
    for (const inspect::Fact& fact : file.facts) {
        std::string name = fact.name;
        std::ranges::replace(name, '_', ' ');
        text += (text.empty() ? "" : ", ") + name + " " + fact.value;
    }
    return text;
}

void print_report(const DirectoryReport& report, support::Output& out) {
    struct Sum {
        uint64_t files = 0, size_bytes = 0;
    };
    std::map<std::string, Sum> sums;
    std::vector<std::vector<std::string>> rows = {{"file", "kind", "size", "header"}};
    for (const FileReport& file : report.files) {
        rows.push_back(
            {file.path, file.kind, support::bytes_text(file.size_bytes), facts_text(file)});
        Sum& sum = sums[file.kind];
        ++sum.files;
        sum.size_bytes += file.size_bytes;
    }
    out.table(rows);
    out.line("");
    rows = {{"kind", "files", "size"}};
    for (const auto& [kind, sum] : sums) {
        rows.push_back({kind, std::to_string(sum.files), support::bytes_text(sum.size_bytes)});
    }
    out.table(rows);
}

}  // namespace

support::Exit run_inspect(const syntax::Arguments& arguments, support::Output& out) {
    const DirectoryReport report =
        inspect::inspect_directory(requests::database_directory(arguments));
    if (report.status != GRAPE_OK) {
        throw support::Failure(support::exit_of(report.status), report.message, report.status);
    }
    uint64_t size_bytes = 0;
    bool damaged = false;
    for (const FileReport& file : report.files) {
        size_bytes += file.size_bytes;
        damaged = damaged || !file.problem.empty();
    }
    if (out.json()) {
        out.line(report_json(report, size_bytes));
    } else {
        print_report(report, out);
    }
    return damaged ? support::Exit::damaged : support::Exit::ok;
}

}  // namespace grape::cli::commands
