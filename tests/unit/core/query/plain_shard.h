// PlainShard: a ShardSource in plain containers, without snapshots or storage. Only its payload
// indexes are real: in-memory segments that grow with each write, and the file segments that seal()
// creates. Points have names of vectors but no vectors. Not thread-safe.
#pragma once

#include <map>
#include <set>

#include "core/query/row_filter.h"
#include "tests/unit/core/index/field/field_fixture.h"

namespace grape::query {

class PlainShard final : public ShardSource {
  public:
    struct Row {
        bool alive = false;
        payload::PointId id;
        uint64_t written = 0;
        std::string payload;
        std::set<std::string, std::less<>> vectors;
    };

    // --- changes; publish() makes them visible ---

    // Writes a point in a commit of its own.
    void put(uint32_t row, const payload::PointId& id, std::string_view json,
             std::set<std::string, std::less<>> vectors = {}) {
        if (rows_.size() <= row) rows_.resize(row + 1);
        rows_[row] = {true, id, ++commit_, index::field::payload_of(json), std::move(vectors)};
        for (auto& [path, index] : indexes_) append(index, row);
    }
    void remove(uint32_t row) {
        ++commit_;
        rows_[row].alive = false;
    }
    // Existing points are not indexed until seal() is called.
    void add_index(std::string_view path, const index::field::FieldType& type) {
        Index index;
        index.path = index::field::path_of(path);
        index.type = type;
        index.memory = std::make_shared<index::field::FieldMemorySegment>(type);
        index.covered_after = live_count() == 0 ? 0 : commit_;
        indexes_[index.path.to_string()] = std::move(index);
    }
    void delete_index(std::string_view path) {
        indexes_.erase(index::field::path_of(path).to_string());
    }
    // Flushes the in-memory segment to a file. `all` also keeps entries that are no longer current.
    void seal(std::string_view path, bool all) {
        Index& index = indexes_.at(index::field::path_of(path).to_string());
        if (index.covered_after != 0) cover(index);
        const auto current = [this](uint32_t row, index::field::VersionInterval interval) {
            return rows_[row].alive && interval.contains(rows_[row].written);
        };
        const index::field::VersionInterval interval{index.low, commit_};
        const auto section = files_.write(*index.memory, index.length, interval,
                                          all ? index::field::EntryTest() : current);
        index.segments.push_back(files_.open(section, index.type));
        index.low = commit_;
        index.memory = std::make_shared<index::field::FieldMemorySegment>(index.type);
        index.length = 0;
    }
    // Hides writes after `commit` from the indexes, as in a transaction. Writes that are already in
    // a file segment stay visible.
    void forget_after(uint64_t commit) {
        for (const auto& [path, index] : indexes_) commit = std::max(commit, index.low);
        covered_until_ = commit;
    }
    void publish() {
        fields_.clear();
        for (const auto& [path, index] : indexes_) {
            FieldIndex& out = fields_[path];
            out.type = index.type;
            out.covered_after = index.covered_after;
            out.covered_until = covered_until_;
            out.sources.assign(index.segments.begin(), index.segments.end());
            uint32_t length = index.length;
            while (length > 0 && index.memory->entry(length - 1).version > covered_until_) --length;
            out.sources.push_back(
                std::make_shared<index::field::FieldMemoryView>(index.memory, length));
        }
        written_.clear();
        live_ = where([](const Row&) { return true; });
    }

    // --- counters and injected errors ---

    uint64_t commit() const { return commit_; }
    mutable uint64_t reads = 0;                  // number of payloads read
    base::Status failure;                        // if set, every payload read fails
    index::field::BitsetCache* cache = nullptr;  // for answers()

    // --- ShardSource ---

    uint32_t high() const override { return static_cast<uint32_t>(rows_.size()); }
    uint32_t live() const override { return live_count(); }
    bool alive(uint32_t row) const override { return row < rows_.size() && rows_[row].alive; }
    payload::PointId id(uint32_t row) const override { return rows_[row].id; }
    base::Result<std::optional<uint32_t>> find_row(const payload::PointId& id) const override {
        for (uint32_t row = 0; row < rows_.size(); ++row) {
            if (rows_[row].alive && rows_[row].id == id) return std::optional<uint32_t>(row);
        }
        return std::optional<uint32_t>();
    }
    bool has_vector(uint32_t row, std::string_view name) const override {
        return rows_[row].vectors.contains(name);
    }
    base::Result<index::VectorBlock> vector(uint32_t, uint32_t) const override {
        return index::VectorBlock();
    }
    base::Result<std::string> payload(uint32_t row) const override {
        ++reads;
        if (!failure.ok()) return failure;
        return rows_[row].payload;
    }
    const index::field::RowBitset& live_rows() const override { return live_; }
    const index::field::RowBitset& written_in(
        index::field::VersionInterval interval) const override {
        const auto [at, is_new] = written_.try_emplace({interval.low, interval.high});
        if (is_new) {
            at->second = where([&](const Row& row) { return interval.contains(row.written); });
        }
        return at->second;
    }
    uint64_t written_at(uint32_t row) const override { return rows_[row].written; }
    const FieldIndex* field(const payload::JsonPath& path) const override {
        const auto found = fields_.find(path.to_string());
        return found == fields_.end() ? nullptr : &found->second;
    }
    index::field::BitsetCache* answers() const override { return cache; }
    const Row& row(uint32_t number) const { return rows_[number]; }

  private:
    struct Index {
        payload::JsonPath path;
        index::field::FieldType type;
        uint64_t covered_after = 0, low = 0;
        std::vector<std::shared_ptr<const index::field::FieldSegment>> segments;
        std::shared_ptr<index::field::FieldMemorySegment> memory;
        uint32_t length = 0;
    };

    void append(Index& index, uint32_t row) {
        index::field::FieldValues values;
        index::field::extract_field(payload::PayloadView(rows_[row].payload), index.path,
                                    index.type, values);
        index.memory->put(index.length++, row, rows_[row].written, values);
    }
    // Indexes all live rows in commit order.
    void cover(Index& index) {
        index.memory = std::make_shared<index::field::FieldMemorySegment>(index.type);
        index.length = 0;
        index.covered_after = 0;
        std::map<uint64_t, uint32_t> by_commit;
        for (uint32_t row = 0; row < rows_.size(); ++row) {
            if (rows_[row].alive) by_commit[rows_[row].written] = row;
        }
        for (const auto& [commit, row] : by_commit) append(index, row);
    }
    uint32_t live_count() const {
        uint32_t out = 0;
        for (const Row& each : rows_) out += each.alive ? 1 : 0;
        return out;
    }
    template <typename Wanted>
    index::field::RowBitset where(Wanted wanted) const {
        index::field::RowBitset out(high());
        for (uint32_t row = 0; row < high(); ++row) {
            if (rows_[row].alive && wanted(rows_[row])) out.set(row);
        }
        return out;
    }

    std::vector<Row> rows_;
    uint64_t commit_ = 0, covered_until_ = UINT64_MAX;
    std::map<std::string, Index> indexes_;
    std::map<std::string, FieldIndex> fields_;
    index::field::RowBitset live_;
    mutable std::map<std::pair<uint64_t, uint64_t>, index::field::RowBitset> written_;
    index::field::FieldFiles files_;
};

}  // namespace grape::query
