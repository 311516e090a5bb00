// The command `grape recall`.
#include <algorithm>
#include <chrono>
#include <cmath>
#include <optional>

#include "core/base/system/command/streams.h"
#include "core/base/system/command/user_files.h"
#include "tools/grape/commands/run.h"
#include "tools/grape/input/vector_file.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using support::cat;
using support::with_decimals;

struct Measured {
    std::string setting;  // `default`, `exact`, or the `ef`
    double recall = 0, time_us = 0;
};

class RecallMeter {
  public:
    explicit RecallMeter(const syntax::Arguments& arguments);

    size_t queries() const { return queries_.size(); }
    // The first call must be for exact searches: its results are the true ones.
    Measured measure(std::string setting, std::string_view params);

  private:
    struct Query {
        std::string vector = "{\"blob\":0}";
        std::string own_id;                        // of a stored vector, which is no result
        std::optional<std::vector<double>> truth;  // the scores, in ascending order
    };
    std::vector<double> search(size_t index, std::string_view params, double* time_us);

    requests::Session session_;
    const std::string collection_, name_;
    const uint64_t limit_;
    std::optional<input::VectorFile> file_;
    std::vector<Query> queries_;
};

RecallMeter::RecallMeter(const syntax::Arguments& arguments)
    : session_(arguments, requests::Access::read),
      collection_(arguments.text("COLLECTION")),
      name_(arguments.text("using")),
      limit_(arguments.number("limit", 1, 10'000).value_or(10)) {
    const uint64_t count = arguments.number("queries", 1, 100'000).value_or(200);
    if (arguments.has("file")) {
        const std::string path = arguments.text("file");
        file_.emplace(path, input::file_format(path, ""));
        queries_.resize(static_cast<size_t>(std::min(count, file_->rows())));
        return;
    }
    const std::string name = support::quote(name_);
    const support::Json sample = session_.request(requests::request_text(
        "query_points", collection_,
        cat(R"("query":{"sample":"random"},"filter":{"must":[{"has_vector":)", name,
            R"(}]},"with_vector":[)", name, R"(],"limit":)", count)));
    for (const support::Json& point : sample["points"].elements()) {
        const support::Json vector = point["vector"].find(name_).value_or(point["vector"]);
        queries_.push_back({std::string(vector.raw()), std::string(point["id"].raw()), {}});
    }
}

std::vector<double> RecallMeter::search(size_t index, std::string_view params, double* time_us) {
    const Query& query = queries_[index];
    std::vector<grape_blob> blobs;
    if (file_) blobs.push_back(file_->read(index, 1));
    const std::string request = requests::request_text(
        "query_points", collection_,
        cat(R"("query":)", query.vector, R"(,"using":)", support::quote(name_), R"(,"limit":)",
            limit_ + (file_ ? 0 : 1), R"(,"params":{)", params, "}"));
    const auto start = std::chrono::steady_clock::now();
    const support::Json result = session_.request(request, blobs);
    *time_us +=
        std::chrono::duration<double, std::micro>(std::chrono::steady_clock::now() - start).count();
    std::vector<double> scores;
    for (const support::Json& point : result["points"].elements()) {
        if (point["id"].raw() == query.own_id || scores.size() == limit_) continue;
        scores.push_back(point["score"].real());
    }
    std::ranges::sort(scores);
    return scores;
}

// A result counts if its score is as good as a true one, whichever point has it.
Measured RecallMeter::measure(std::string setting, std::string_view params) {
    double wanted = 0, found = 0, time_us = 0;
    for (size_t i = 0; i < queries_.size(); ++i) {
        const std::vector<double> scores = search(i, params, &time_us);
        std::optional<std::vector<double>>& truth = queries_[i].truth;
        if (!truth) truth = scores;
        if (truth->empty()) continue;
        wanted += static_cast<double>(truth->size());
        for (const double score : scores) {
            found += score >= truth->front() && score <= truth->back() ? 1 : 0;
        }
    }
    return {std::move(setting), wanted == 0 ? 1 : found / wanted,
            time_us / static_cast<double>(queries_.size())};
}

// Recall from bottom to top, time from left to right on a logarithmic scale.
std::string recall_chart(const std::vector<Measured>& rows) {
    const auto [fastest, slowest] = std::ranges::minmax(rows, {}, &Measured::time_us);
    const double first = std::floor(std::log10(std::max(fastest.time_us, 1.0)));
    const double last = std::max(first + 1, std::ceil(std::log10(slowest.time_us)));
    const double lowest =
        std::min(0.9, std::floor(std::ranges::min(rows, {}, &Measured::recall).recall * 10) / 10);
    const auto x = [&](double us) { return 70 + 520 * (std::log10(us) - first) / (last - first); };
    const auto y = [&](double recall) { return 340 - 310 * (recall - lowest) / (1 - lowest); };
    const auto xy = [](double a, double b) {
        return cat(with_decimals(a, 1), " ", with_decimals(b, 1));
    };
    const auto label = [&](double a, double b, const std::string& text) {
        return cat(R"(<text transform="translate()", xy(a, b), ")\">", text, "</text>\n");
    };
    std::string grid, curve,
        marks = label(330, 385, "microseconds per search") + label(35, 15, "recall");
    for (int power = static_cast<int>(first); power <= static_cast<int>(last); ++power) {
        const double us = std::pow(10, power);
        grid += cat("M", xy(x(us), y(1)), "V340");
        marks += label(x(us), 360, with_decimals(us, 0));
    }
    for (int line = 0; line <= 5; ++line) {
        const double recall = lowest + (1 - lowest) * line / 5;
        grid += cat("M", xy(70, y(recall)), "H590");
        marks += label(45, y(recall) + 4, with_decimals(recall, 2));
    }
    for (const Measured& row : rows) {
        const double a = x(std::max(row.time_us, 1.0)), b = y(row.recall);
        const bool is_ef = row.setting != "default" && row.setting != "exact";
        if (is_ef) curve += cat(curve.empty() ? "M" : "L", xy(a, b));
        marks +=
            cat(R"(<circle r="4" fill=")", is_ef ? "#63c" : "#c50", R"(" transform="translate()",
                xy(a, b), ")\"/>", label(a, b + (is_ef ? 18 : -10), row.setting));
    }
    return cat(R"(<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 620 400" )",
               R"(font-family="sans-serif" font-size="12" text-anchor="middle">)",
               R"(<rect width="620" height="400" fill="#fff"/><path stroke="#ddd" d=")", grid,
               R"("/><path fill="none" stroke="#63c" d=")", curve, "\"/>\n", marks, "</svg>\n");
}

}  // namespace

support::Exit run_recall(const syntax::Arguments& arguments, support::Output& out) {
    RecallMeter meter(arguments);
    if (meter.queries() == 0) {
        throw support::Failure(support::Exit::invalid, "there are no vectors to use as queries");
    }
    const Measured exact = meter.measure("exact", R"("exact":true)");
    meter.measure("default", "");  // loads the graph
    std::vector<Measured> rows;
    for (uint64_t ef = 10; ef <= 10'240; ef *= 2) {
        rows.push_back(meter.measure(std::to_string(ef), cat(R"("hnsw_ef":)", ef)));
        if (rows.back().recall >= 0.999 || rows.back().time_us > exact.time_us) break;
    }
    rows.push_back(meter.measure("default", ""));
    rows.push_back(exact);
    std::vector<std::vector<std::string>> table = {{"ef", "recall", "microseconds"}};
    for (const Measured& row : rows) {
        const std::string recall = with_decimals(row.recall, 4),
                          time = with_decimals(row.time_us, 1);
        table.push_back({row.setting, recall, time});
        if (!out.json()) continue;
        out.line(
            cat(R"({"ef":")", row.setting, R"(","recall":)", recall, R"(,"time_us":)", time, "}"));
    }
    if (!out.json()) out.table(table);
    if (!arguments.has("svg")) return support::Exit::ok;
    using base::system::command::IfExists;
    const std::string path = arguments.text("svg");
    base::system::command::OwnedHandle chart;
    int error = base::system::command::create_output(path, IfExists::overwrite, chart);
    if (error == 0) error = base::system::command::write_all(chart.get(), recall_chart(rows));
    if (error != 0) {
        throw support::Failure(support::Exit::io, cat("--svg: cannot write ", path, ": ",
                                                      base::system::error_text(error)));
    }
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
