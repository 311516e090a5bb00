// Measures recall and speed of default searches: while the graph is being built after an import,
// under filters, and after all points were replaced several times. `exact` searches give the true
// results.
//
// Each filter matches 0.1 to 50 % of the points. Those of kind `along` match the points nearest to
// one of them, so most queries are far from all matches. Those of kind `across` match random
// points. A replacement gives each point another vector of the data set, either by an update or by
// deleting the point and inserting a new one. Afterwards, the collection has the same vectors as
// before.
//
// Prints one line of JSON per measurement. The exit code is 1 if the recall of a finished graph is
// less than 0.97, or 0.95 with a filter, or if the replacements cost more than 0.01.
//
//    recall_check [--data DIR] [--sets gloss] [--rows N] [--queries N] [--limit N] [--replace N]
#include <CLI/CLI.hpp>
#include <algorithm>
#include <chrono>
#include <cstdio>
#include <numeric>
#include <random>
#include <thread>

#include "bench/database.h"
#include "core/base/cat.h"
#include "core/base/json.h"
#include "tests/support/temporary_directory.h"

namespace grape::bench {
namespace {

constexpr size_t kAtOnce = 1000, kSearchesAtOnce = 100;
constexpr double kRecallMin = 0.97, kFilteredMin = 0.95, kLossMax = 0.01;

struct Options {
    std::string data = "build/data";
    std::vector<std::string> sets = {"gloss"};
    size_t rows = SIZE_MAX, queries = 500, limit = 10, replacements = 10;
};

using Scores = std::vector<std::vector<double>>;  // for each query, best first

struct Measurement {
    double recall = 0, search_us = 0;

    // `label` contains JSON members.
    void print(const std::string& set, const std::string& label) const {
        std::printf("{\"set\": \"%s\", %s, \"recall\": %.4f, \"search_us\": %.0f}\n", set.c_str(),
                    label.c_str(), recall, search_us);
        std::fflush(stdout);
    }
};

using Clock = std::chrono::steady_clock;

double seconds_since(Clock::time_point start) {
    return std::chrono::duration<double>(Clock::now() - start).count();
}

class Check {
  public:
    Check(Database& db, const Dataset& set, const Options& options)
        : db_(db),
          set_(set),
          queries_(std::min(options.queries, set.queries.rows())),
          limit_(options.limit) {}

    void import() {
        must(db_.create_collection(set_.name, set_.base.dim, distance_of(set_)));
        for (const char* field : {"along", "across"}) {
            must(db_.request_json(grape::base::cat(
                R"({"create_field_index": {"collection_name": ")", set_.name,
                R"(", "field_name": ")", field, R"(", "field_schema": "integer"}})")));
        }
        const std::vector<std::string> payloads = make_payloads();
        for (size_t first = 0; first < ids_.size(); first += kAtOnce) {
            const size_t end = std::min(first + kAtOnce, ids_.size());
            put({ids_.begin() + offset(first), ids_.begin() + offset(end)},
                {rows_.begin() + offset(first), rows_.begin() + offset(end)},
                {payloads.begin() + offset(first), payloads.begin() + offset(end)});
        }
    }
    void optimize() { must(db_.request_json(R"({"optimize": {}})")); }

    // `filter` is a JSON object.
    Scores truth(const std::string& filter) const { return search(filter, true); }
    Measurement measure(const std::string& filter, const Scores& truth) const {
        const Clock::time_point start = Clock::now();
        const Scores found = search(filter, false);
        const double search_us = 1e6 * seconds_since(start) / static_cast<double>(queries_);
        size_t hits = 0, wanted = 0;
        const bool ascending = set_.distance == "Euclid";
        for (size_t i = 0; i < truth.size(); ++i) {
            if (truth[i].empty()) continue;
            wanted += truth[i].size();
            const double worst = truth[i].back(), error = 1e-5 * std::abs(worst);
            for (const double score : found[i]) {
                hits += (ascending ? score <= worst + error : score >= worst - error) ? 1 : 0;
            }
        }
        return {wanted == 0 ? 1 : static_cast<double>(hits) / static_cast<double>(wanted),
                search_us};
    }

    // Gives each point another vector, in random order.
    void replace(std::mt19937_64& random) {
        std::vector<size_t> order(ids_.size());
        std::iota(order.begin(), order.end(), size_t{0});
        std::shuffle(order.begin(), order.end(), random);
        std::shuffle(rows_.begin(), rows_.end(), random);
        bool insert = false;
        for (size_t first = 0; first < order.size(); first += kAtOnce, insert = !insert) {
            std::vector<uint64_t> ids;
            std::vector<size_t> rows;
            for (size_t i = first; i < std::min(first + kAtOnce, order.size()); ++i) {
                ids.push_back(ids_[order[i]]);
                rows.push_back(rows_[order[i]]);
            }
            if (insert) {
                must(db_.delete_points(set_.name, ids));
                for (size_t i = 0; i < ids.size(); ++i)
                    ids[i] = ids_[order[first + i]] = next_id_++;
            }
            put(ids, rows, {});
        }
    }
    // Whether the background thread has updated the graph.
    bool is_indexed() const {
        const std::string request =
            grape::base::cat(R"({"get_collection": {"collection_name": ")", set_.name, R"("}})");
        const Buffer reply = must(db_.request_json(request));
        return grape::base::parse_json(reply.view())->find("result")->find("status")->as_string() ==
               "green";
    }

  private:
    static std::ptrdiff_t offset(size_t index) { return static_cast<std::ptrdiff_t>(index); }

    // `across` and `along` are numbers from 0 to 999, each with a thousandth of the rows.
    std::vector<std::string> make_payloads() {
        const size_t count = set_.base.rows(), dim = set_.base.dim;
        ids_.resize(count);
        std::iota(ids_.begin(), ids_.end(), uint64_t{0});
        next_id_ = count;
        rows_.assign(ids_.begin(), ids_.end());
        const float* const centre = set_.base.row(count / 2);
        std::vector<float> distances(count);
        for (size_t row = 0; row < count; ++row) {
            for (size_t d = 0; d < dim; ++d) {
                const float difference = set_.base.row(row)[d] - centre[d];
                distances[row] += difference * difference;
            }
        }
        std::vector<size_t> near(rows_), any(rows_);
        std::sort(near.begin(), near.end(),
                  [&](size_t a, size_t b) { return distances[a] < distances[b]; });
        std::mt19937_64 random(1);
        std::shuffle(any.begin(), any.end(), random);
        std::vector<size_t> along(count), across(count);
        for (size_t i = 0; i < count; ++i) along[near[i]] = across[any[i]] = i * 1000 / count;
        std::vector<std::string> out;
        for (size_t row = 0; row < count; ++row) {
            out.push_back(
                grape::base::cat(R"({"along": )", along[row], R"(, "across": )", across[row], "}"));
        }
        return out;
    }
    void put(const std::vector<uint64_t>& ids, const std::vector<size_t>& rows,
             const std::vector<std::string>& payloads) {
        std::vector<float> vectors;
        for (const size_t row : rows) {
            vectors.insert(vectors.end(), set_.base.row(row), set_.base.row(row) + set_.base.dim);
        }
        must(db_.upsert(set_.name, ids, vectors, set_.base.dim, payloads));
    }
    Scores search(const std::string& filter, bool exact) const {
        Scores out;
        while (out.size() < queries_) {
            // Exact searches of a batch share one scan. The others are timed one by one.
            search_some(filter, exact, exact ? std::min(kSearchesAtOnce, queries_ - out.size()) : 1,
                        out);
        }
        return out;
    }
    void search_some(const std::string& filter, bool exact, size_t count, Scores& out) const {
        std::string request = grape::base::cat(R"({"query_batch_points": {"collection_name": ")",
                                               set_.name, R"(", "searches": [)");
        for (size_t i = 0; i < count; ++i) {
            request +=
                grape::base::cat(i == 0 ? "" : ",", R"({"query": {"blob": 0, "row": )", i,
                                 R"(}, "limit": )", limit_, R"(, "filter": )", filter,
                                 R"(, "params": {"exact": )", exact ? "true" : "false", "}}");
        }
        const Slice<float> rows(set_.queries.row(out.size()), count * set_.queries.dim);
        const grape_blob blob = grape::blob(rows, set_.queries.dim);
        const Buffer reply = must(db_.request_json(request + "]}}", Slice<grape_blob>(&blob, 1)));
        const auto text = grape::base::parse_json(reply.view());
        for (const auto& each : text->find("result")->items()) {
            std::vector<double>& scores = out.emplace_back();
            for (const auto& point : each.find("points")->items()) {
                scores.push_back(point.find("score")->as_real());
            }
        }
    }

    Database& db_;
    const Dataset& set_;
    const size_t queries_, limit_;
    // The points: each has an id and the vector of a row.
    std::vector<uint64_t> ids_;
    std::vector<size_t> rows_;
    uint64_t next_id_ = 0;
};

void watch_build(const Check& check, const std::string& set, const Scores& truth) {
    const Clock::time_point start = Clock::now();
    for (int pause_s = 1; !check.is_indexed(); pause_s = std::min(2 * pause_s, 16)) {
        const auto seconds = static_cast<int>(seconds_since(start));
        check.measure("{}", truth).print(set, grape::base::cat(R"("building_s": )", seconds));
        std::this_thread::sleep_for(std::chrono::seconds(pause_s));
    }
}

bool check_filters(const Check& check, const std::string& set) {
    bool good = true;
    for (const char* kind : {"across", "along"}) {
        for (const int part : {1, 10, 100, 500}) {  // in thousandths
            const std::string filter = grape::base::cat(R"({"must": {"key": ")", kind,
                                                        R"(", "range": {"lt": )", part, "}}}");
            const Measurement measured = check.measure(filter, check.truth(filter));
            measured.print(set, grape::base::cat(R"("filter": ")", kind, R"(", "percent": )",
                                                 part / 10, ".", part % 10));
            good = good && measured.recall >= kFilteredMin;
        }
    }
    return good;
}

bool check_replacements(Check& check, const std::string& set, const Scores& truth, size_t count) {
    std::mt19937_64 random(1);
    const Measurement before = check.measure("{}", truth);
    before.print(set, R"("replacements": 0)");
    Measurement after = before;
    for (size_t i = 1; i <= count; ++i) {
        check.replace(random);
        while (!check.is_indexed()) std::this_thread::sleep_for(std::chrono::milliseconds(100));
        after = check.measure("{}", truth);
        after.print(set, grape::base::cat(R"("replacements": )", i));
    }
    return std::min(before.recall, after.recall) >= kRecallMin &&
           after.recall >= before.recall - kLossMax;
}

bool run(const Options& options, const std::string& name) {
    auto loaded = load_dataset(options.data, name);
    if (!loaded.ok()) {
        std::fprintf(stderr, "recall_check: %s\n", loaded.status().to_string().c_str());
        return false;
    }
    Dataset set = std::move(loaded).value();
    set.base.values.resize(std::min(options.rows, set.base.rows()) * set.base.dim);
    const test::TemporaryDirectory folder;
    Database db = must(Database::open(folder.path() + "/db"));
    Check check(db, set, options);
    check.import();
    const Scores truth = check.truth("{}");
    watch_build(check, name, truth);
    check.optimize();
    const bool filtered = check_filters(check, name);
    const bool replaced = check_replacements(check, name, truth, options.replacements);
    must(db.close());
    return filtered && replaced;
}

}  // namespace
}  // namespace grape::bench

int main(int argc, char** argv) {
    grape::bench::Options options;
    CLI::App app("Measures recall under filters and after replacing all points.");
    app.add_option("--data", options.data, "directory with the data sets");
    app.add_option("--sets", options.sets, "data sets: fashion, lsi, sift200, sift1000, gloss")
        ->delimiter(',');
    app.add_option("--rows", options.rows, "use only the first N rows of each data set");
    app.add_option("--queries", options.queries, "use only the first N queries");
    app.add_option("--limit", options.limit, "number of results of a search");
    app.add_option("--replace", options.replacements, "replace all points N times");
    CLI11_PARSE(app, argc, argv);
    bool good = true;
    for (const std::string& set : options.sets) good = grape::bench::run(options, set) && good;
    return good ? 0 : 1;
}
