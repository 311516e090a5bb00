// Ranks texts by BM25, to compare the quality and speed of full text search with other libraries.
// bench/text/run.py runs this program. It calls the query code directly, without a database.
//
//   rank_text DOCUMENTS QUERIES LIMIT SEGMENTS
//
// Both files contain one text per line. The documents are divided into SEGMENTS files of the text
// index; 0 keeps them in memory. Prints the CPU time of all queries in microseconds, and then a
// line with the numbers of the best documents for each query.
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <fstream>
#include <map>

#include "core/index/field/field_segment.h"
#include "core/query/text_ranking.h"
#include "storage/blob.h"
#include "storage/blobs/blob_store.h"

namespace grape::bench {
namespace {

using index::field::FieldMemorySegment;
using index::field::RowBitset;
using index::field::VersionInterval;

template <typename T>
T value_of(base::Result<T> result) {
    if (result.ok()) return std::move(result).value();
    std::fprintf(stderr, "rank_text: %s\n", result.status().to_string().c_str());
    std::exit(1);
}

std::vector<std::string> lines_of(const char* path) {
    std::ifstream in(path);
    if (!in) {
        std::fprintf(stderr, "rank_text: cannot read %s\n", path);
        std::exit(1);
    }
    std::vector<std::string> out;
    for (std::string line; std::getline(in, line);) out.push_back(line);
    return out;
}

// A shard whose rows are the documents. Row i was written in version i + 1.
class Documents final : public query::ShardSource {
  public:
    Documents(const std::vector<std::string>& texts, uint32_t segments)
        : live_(static_cast<uint32_t>(texts.size())) {
        live_.set_all();
        field_.type.kind = index::field::FieldKind::text;
        field_.type.tokenizer = value_of(index::text::Tokenizer::make({}));
        const uint32_t parts = std::max(segments, 1u);
        for (uint32_t part = 0; part < parts; ++part) {
            const auto at = [&](uint64_t n) { return static_cast<uint32_t>(high() * n / parts); };
            add(texts, {at(part), at(part + 1)}, segments > 0);
        }
    }

    uint32_t high() const override { return live_.size(); }
    uint32_t live() const override { return live_.size(); }
    bool alive(uint32_t) const override { return true; }
    payload::PointId id(uint32_t row) const override { return payload::PointId::number(row); }
    base::Result<std::optional<uint32_t>> find_row(const payload::PointId&) const override {
        return std::optional<uint32_t>();
    }
    bool has_vector(uint32_t, std::string_view) const override { return false; }
    base::Result<index::VectorBlock> vector(uint32_t, uint32_t) const override {
        return index::VectorBlock();
    }
    base::Result<std::string> payload(uint32_t) const override { return std::string(); }
    const RowBitset& live_rows() const override { return live_; }
    const RowBitset& written_in(VersionInterval interval) const override {
        return written_.at(interval.low);
    }
    uint64_t written_at(uint32_t row) const override { return row + uint64_t{1}; }
    const query::FieldIndex* field(const payload::JsonPath&) const override { return &field_; }

  private:
    void add(const std::vector<std::string>& texts, VersionInterval rows, bool in_file) {
        auto memory = std::make_shared<FieldMemorySegment>(field_.type);
        index::field::FieldValues values;
        uint32_t length = 0;
        for (uint64_t row = rows.low; row < rows.high; ++row) {
            values.clear();
            field_.type.tokenizer->document(
                texts[row], [&values](std::string_view token) { values.add(token); });
            memory->put(length++, static_cast<uint32_t>(row), row + 1, values);
        }
        if (!in_file) {
            field_.sources.push_back(
                std::make_shared<index::field::FieldMemoryView>(std::move(memory), length));
            return;
        }
        const uint64_t number = field_.sources.size() + 1;
        const auto writer = value_of(blobs_->create(number, storage::BlobKind::fields));
        const auto location =
            value_of(index::field::write_field_segment(*writer, rows, *memory, length, {}));
        const auto identity = value_of(writer->finish());
        auto blob =
            value_of(blobs_->open(identity, storage::BlobKind::fields, storage::Placement::pinned));
        field_.sources.push_back(value_of(
            index::field::FieldSegment::open(std::move(blob), location, field_.type, number)));
        RowBitset& written = written_[rows.low] = RowBitset(high());
        for (uint64_t row = rows.low; row < rows.high; ++row) {
            written.set(static_cast<uint32_t>(row));
        }
        std::fprintf(stderr, "segment: %.1f bytes per document\n",
                     static_cast<double>(location.length) / static_cast<double>(length));
    }

    std::unique_ptr<storage::BlobStore> blobs_ = storage::blobs::make_memory_blob_store();
    RowBitset live_;
    std::map<uint64_t, RowBitset> written_;
    query::FieldIndex field_;
};

int run(char** argv) {
    const Documents documents(lines_of(argv[1]),
                              static_cast<uint32_t>(std::strtoul(argv[4], nullptr, 10)));
    const std::vector<std::string> texts = lines_of(argv[2]);
    query::TextQuery query{value_of(payload::JsonPath::parse("text", "field")), ""};
    query.limit = std::strtoull(argv[3], nullptr, 10);
    std::vector<std::vector<query::Hit>> hits;
    const std::clock_t start = std::clock();
    for (const std::string& text : texts) {
        query.text = text;
        hits.push_back(value_of(query::rank_text(documents, query)));
    }
    const auto ticks = static_cast<double>(std::clock() - start);
    std::printf("%.0f\n", ticks * 1e6 / CLOCKS_PER_SEC);
    for (const std::vector<query::Hit>& each : hits) {
        for (const query::Hit& hit : each) std::printf("%u ", hit.row);
        std::printf("\n");
    }
    return 0;
}

}  // namespace
}  // namespace grape::bench

int main(int argc, char** argv) {
    if (argc == 5) return grape::bench::run(argv);
    std::fprintf(stderr, "usage: rank_text DOCUMENTS QUERIES LIMIT SEGMENTS\n");
    return 2;
}
