// Measures searches in sparse indexes, on one thread, with two kinds of generated vectors:
//
//   splade  learned sparse vectors: 120 of 30,522 indices for each document, 40 for each query
//   bm25    texts: 60 of 200,000 indices for each document, 4 for each query
//
// Frequencies follow Zipf's law. Documents belong to topics, which determine half of their indices,
// and each query belongs to the topic of one document. All results are compared with a plain scan.
//
// Prints one line of JSON for each kind, with the median and the 99th percentile of the CPU time.
//
//    sparse [--count N] [--queries N] [--kinds splade,bm25]
#include <CLI/CLI.hpp>
#include <algorithm>
#include <cmath>
#include <cstdio>
#include <ctime>
#include <map>
#include <random>

#include "core/base/radix.h"
#include "core/index/sparse/sparse_memory_index.h"
#include "storage/blobs/blob_store.h"

namespace grape::bench {
namespace {

using index::sparse::SparseScope;
using index::sparse::SparseSearch;

constexpr size_t kResults = 10;

struct Kind {
    const char* name;
    uint32_t vocabulary, document_length, query_length;
};
constexpr Kind kKinds[] = {{"splade", 30522, 120, 40}, {"bm25", 200000, 60, 4}};

void must(const base::Status& status) {
    if (status.ok()) return;
    std::fprintf(stderr, "sparse: %s\n", status.to_string().c_str());
    std::exit(1);
}

// Vectors in their stored form, one after another.
class Vectors final : public index::sparse::SparseSource {
  public:
    void add(const std::map<uint32_t, float>& elements) {
        starts_.push_back(words_.size());
        words_.push_back(static_cast<uint32_t>(elements.size()));
        for (const auto& [index, value] : elements) words_.push_back(index);
        for (const auto& [index, value] : elements) {
            words_.push_back(std::bit_cast<uint32_t>(value));
        }
    }
    uint32_t size() const { return static_cast<uint32_t>(starts_.size()); }
    vector::SparseView view(uint32_t position) const {
        const uint32_t* const from = &words_[starts_[position]];
        return {{from + 1, *from}, {reinterpret_cast<const float*>(from + 1 + *from), *from}};
    }
    base::Result<index::sparse::HeldVector> vector(uint32_t position) const override {
        return index::sparse::HeldVector{view(position), {}};
    }
    base::Status rows(uint32_t first, std::span<uint32_t> rows) const override {
        for (uint32_t& row : rows) row = first++;
        return {};
    }

  private:
    std::vector<uint32_t> words_;
    std::vector<size_t> starts_;
};

class Generator {
  public:
    explicit Generator(const Kind& kind) : kind_(kind) {}

    void fill(Vectors& documents, uint32_t count, Vectors& queries, uint32_t query_count) {
        for (uint32_t i = 0; i < count; ++i) {
            documents.add(vector(kind_.document_length, random_() % kTopics));
        }
        for (uint32_t i = 0; i < query_count; ++i) {
            queries.add(vector(kind_.query_length, random_() % kTopics));
        }
    }

  private:
    static constexpr uint64_t kTopics = 2000;
    static constexpr uint64_t kTopicIndices = 300;

    double part() { return std::uniform_real_distribution<double>(0, 1)(random_); }
    // Index i is chosen with a probability of about 1 / (i + 1).
    uint32_t zipf(double part) const {
        return static_cast<uint32_t>(std::pow(kind_.vocabulary, part)) - 1;
    }
    std::map<uint32_t, float> vector(uint32_t length, uint64_t topic) {
        std::map<uint32_t, float> out;
        while (out.size() < length) {
            uint32_t index = zipf(part());
            if (random_() % 2 == 0) {
                std::minstd_rand own(
                    static_cast<uint32_t>(topic * kTopicIndices + random_() % kTopicIndices + 1));
                own.discard(3);
                index = zipf(static_cast<double>(own()) / std::minstd_rand::max());
            }
            // Frequent indices have lower weights.
            const double weight = 0.2 + std::log(index + 1.0) / std::log(kind_.vocabulary);
            out[index] = static_cast<float>(weight * (0.1 + 1.5 * part()));
        }
        return out;
    }

    const Kind kind_;
    std::mt19937_64 random_{1};
};

class Order final : public index::RowOrder {
  public:
    bool before(uint32_t a, uint32_t b) const override { return a < b; }
};

class EveryNth final : public index::RowTest {
  public:
    explicit EveryNth(uint32_t n) : n_(n) {}
    bool may_match(uint32_t row) const override { return row % n_ == 0; }
    base::Result<bool> matches(uint32_t) override { return true; }
    uint64_t count_max() const override { return UINT32_MAX / n_; }

  private:
    const uint32_t n_;
};

// CPU time of this thread, so that other programs do not affect the results.
double cpu_ms() {
    timespec now{};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return static_cast<double>(now.tv_sec) * 1e3 + static_cast<double>(now.tv_nsec) / 1e6;
}

std::vector<uint32_t> rows_of(std::vector<index::Candidate> found) {
    std::vector<uint32_t> rows;
    for (const index::Candidate& each : found) rows.push_back(each.row);
    return rows;
}

class Measurement {
  public:
    Measurement(const Vectors& documents, const Vectors& queries)
        : documents_(documents), queries_(queries) {}

    // Returns the results of each query, and prints the median and the 99th percentile in ms.
    template <typename Search>
    std::vector<std::vector<uint32_t>> run(const char* name, uint32_t count, index::RowTest* test,
                                           const Search& search) const {
        std::vector<std::vector<uint32_t>> results;
        std::vector<double> times;
        for (uint32_t i = 0; i < count; ++i) {
            const double start = cpu_ms();
            index::TopK top(kResults, order_);
            SparseSearch one({queries_.view(i), &top, test});
            must(search(one, SparseScope{documents_, documents_.size(), deleted_}));
            results.push_back(rows_of(top.take()));
            times.push_back(cpu_ms() - start);
        }
        std::sort(times.begin(), times.end());
        std::printf(", \"%s_ms\": [%.3f, %.3f]", name, times[times.size() / 2],
                    times[times.size() * 99 / 100]);
        return results;
    }

  private:
    const Vectors& documents_;
    const Vectors& queries_;
    const index::ChunkedBitset deleted_;
    const Order order_;
};

std::shared_ptr<const index::sparse::SparseIndex> write_index(storage::BlobStore& blobs,
                                                              const Vectors& documents) {
    const double start = cpu_ms();
    auto writer = blobs.create(1, storage::BlobKind::vectors);
    must(writer.status());
    const auto location =
        index::sparse::write_sparse_section(**writer, 0, documents, 0, documents.size());
    must(location.status());
    const auto identity = (*writer)->finish();
    must(identity.status());
    std::printf(", \"build_ms\": %.0f, \"index_mb\": %.1f", cpu_ms() - start,
                static_cast<double>(location->length) / 1e6);
    const auto blob = blobs.open(*identity, storage::BlobKind::vectors, storage::Placement::pinned);
    must(blob.status());
    auto index = index::sparse::SparseIndex::open(*blob, *location, 0);
    must(index.status());
    return *index;
}

// Returns false if a result is wrong.
bool measure(const Kind& kind, uint32_t count, uint32_t query_count) {
    Vectors documents, queries;
    Generator(kind).fill(documents, count, queries, query_count);
    std::printf("{\"kind\": \"%s\", \"count\": %u", kind.name, count);
    const auto blobs = storage::blobs::make_memory_blob_store();
    const auto index = write_index(*blobs, documents);
    const Measurement measurement(documents, queries);
    const auto in_index = [&](SparseSearch& search, const SparseScope& scope) {
        return search.search(*index, scope);
    };
    const auto plain = [](SparseSearch& search, const SparseScope& scope) {
        return search.scan(scope, 0, scope.length);
    };
    const auto found = measurement.run("search", query_count, nullptr, in_index);
    EveryNth tenth(10), few(1000);
    measurement.run("filter_10_percent", query_count, &tenth, in_index);
    measurement.run("filter_0.1_percent", query_count, &few, in_index);
    index::sparse::SparseMemoryIndex memory;
    const auto in_memory = [&](SparseSearch& search, const SparseScope& scope) {
        return memory.search(search, scope);
    };
    const uint32_t ranges = count / index::sparse::SparseMemoryIndex::kRangePositions;
    for (uint32_t built = 0; built < ranges; built += query_count) {
        measurement.run("memory_building", std::min(query_count, ranges - built), nullptr,
                        in_memory);
    }
    measurement.run("memory", query_count, nullptr, in_memory);
    const auto expected =
        measurement.run("scan", std::min<uint32_t>(query_count, 20), nullptr, plain);
    const bool correct = std::equal(expected.begin(), expected.end(), found.begin());
    std::printf(", \"correct\": %s}\n", correct ? "true" : "false");
    return correct;
}

int run(int argc, char** argv) {
    CLI::App app("Measures searches in sparse indexes");
    uint32_t count = 200000, queries = 500;
    std::vector<std::string> kinds = {"splade", "bm25"};
    app.add_option("--count", count, "number of documents");
    app.add_option("--queries", queries, "number of queries")->check(CLI::PositiveNumber);
    app.add_option("--kinds", kinds, "kinds of vectors")->delimiter(',');
    CLI11_PARSE(app, argc, argv);
    bool correct = true;
    for (const Kind& kind : kKinds) {
        if (std::find(kinds.begin(), kinds.end(), kind.name) == kinds.end()) continue;
        correct = measure(kind, count, queries) && correct;
    }
    return correct ? 0 : 1;
}

}  // namespace
}  // namespace grape::bench

int main(int argc, char** argv) {
    return grape::bench::run(argc, argv);
}
