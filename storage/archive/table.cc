#include "storage/archive/table.h"

#include <algorithm>
#include <array>

#include "storage/key_format.h"

namespace grape::storage::archive {

using base::Result;
using base::Status;

namespace {

using BlockPtr = std::shared_ptr<const Block>;

// Recovery reads all other trees whole.
bool is_in_large_tree(std::string_view key) {
    constexpr Tree kLarge[] = {Tree::feed, Tree::ids, Tree::keys, Tree::points};
    return !key.empty() && std::ranges::count(kLarge, static_cast<Tree>(key[0])) != 0;
}

// Keeps the last entry of each key. The keys lie far apart in memory, so most comparisons should
// need only a copy of their beginning.
void sort_distinct(std::vector<Entry>& entries) {
    struct Place {
        std::array<uint64_t, 3> start = {};
        size_t number = 0;
    };
    std::vector<Place> places(entries.size());
    for (size_t i = 0; i < entries.size(); ++i) {
        std::array<char, sizeof(Place::start)> padded = {};
        entries[i].key.copy(padded.data(), padded.size());
        for (size_t word = 0; word < places[i].start.size(); ++word)
            places[i].start[word] = base::load_be<uint64_t>(&padded[8 * word]);
        places[i].number = i;
    }
    std::ranges::stable_sort(places, [&entries](const Place& a, const Place& b) {
        const auto order = a.start <=> b.start;
        if (std::is_neq(order)) return std::is_lt(order);
        return entries[a.number].key < entries[b.number].key;
    });
    std::vector<Entry> sorted;
    sorted.reserve(entries.size());
    for (size_t i = 0; i < places.size(); ++i) {
        const Entry& entry = entries[places[i].number];
        const bool is_replaced = i + 1 < places.size() && places[i + 1].start == places[i].start &&
                                 entries[places[i + 1].number].key == entry.key;
        if (!is_replaced) sorted.push_back(entry);
    }
    entries = std::move(sorted);
}

class MemoryRun final : public Run {
  public:
    explicit MemoryRun(Block block) {
        std::vector<Entry>& entries = block.entries;
        sort_distinct(entries);
        if (!entries.empty())
            blocks_.push_back({std::string(entries.front().key), std::string(entries.back().key)});
        block_ = std::make_shared<const Block>(std::move(block));
    }
    Result<BlockPtr> read(size_t, Window&) const override { return block_; }

  private:
    BlockPtr block_;
};

class Table final : public Run {
  public:
    Table(std::shared_ptr<Fetcher> fetcher, const TablePlace& place, BlockCodec codec,
          std::string tail)
        : fetcher_(std::move(fetcher)),
          place_(place),
          codec_(std::move(codec)),
          tail_{place.tail_offset, std::move(tail)} {}

    Status read_index();
    Result<BlockPtr> read(size_t block, Window& window) const override;

  private:
    Status malformed() const {
        return Status::make_corrupt(place_.object.name(), ": the table is malformed");
    }
    Result<std::string_view> stored(const Bounds& bounds, Window& window) const;

    const std::shared_ptr<Fetcher> fetcher_;
    const TablePlace place_;
    const BlockCodec codec_;
    const Window tail_;
    mutable base::Mutex mutex_;
    mutable std::deque<std::pair<size_t, BlockPtr>> recent_ GRAPE_GUARDED_BY(mutex_);
};

Status Table::read_index() {
    constexpr uint64_t kBlockBytesMax = 64u << 20;
    GRAPE_DCHECK(tail_.offset + tail_.bytes.size() == place_.object.size_bytes);
    const auto at = static_cast<size_t>(place_.index_offset - tail_.offset);
    GRAPE_ASSIGN(const std::string index,
                 codec_.decode(std::string_view(tail_.bytes).substr(at), place_.index_offset));
    base::ByteReader in(index);
    while (in.ok() && !in.at_end()) {
        Bounds next{std::string(in.bytes(in.varint())), std::string(in.bytes(in.varint())),
                    in.varint(), in.varint()};
        const uint64_t end = next.offset < tail_.offset ? tail_.offset : place_.index_offset;
        if (next.first > next.last || (!blocks_.empty() && next.first <= blocks_.back().last) ||
            next.offset >= end || next.size_bytes > std::min(end - next.offset, kBlockBytesMax))
            in.fail();
        blocks_.push_back(std::move(next));
    }
    return in.ok() ? Status() : malformed();
}

Result<std::string_view> Table::stored(const Bounds& bounds, Window& window) const {
    constexpr uint64_t kWindowBytesMax = 2u << 20;
    const Window& from = bounds.offset >= tail_.offset ? tail_ : window;
    const uint64_t end = from.offset + from.bytes.size();
    if (bounds.offset < from.offset || bounds.offset + bounds.size_bytes > end) {
        const bool continues = bounds.offset >= from.offset && bounds.offset <= end;
        const uint64_t ahead = std::min<uint64_t>(
            {continues ? 4 * from.bytes.size() : 0, kWindowBytesMax, tail_.offset - bounds.offset});
        std::string bytes(static_cast<size_t>(std::max(ahead, bounds.size_bytes)), '\0');
        GRAPE_TRY(fetcher_->read({place_.object, bounds.offset, base::as_mutable_bytes(bytes)}));
        window = {bounds.offset, std::move(bytes)};
    }
    return std::string_view(from.bytes)
        .substr(static_cast<size_t>(bounds.offset - from.offset),
                static_cast<size_t>(bounds.size_bytes));
}

Result<BlockPtr> Table::read(size_t block, Window& window) const {
    constexpr size_t kRecentMax = 32;
    {
        const base::MutexLock lock(mutex_);
        for (const auto& [number, kept] : recent_) {
            if (number == block) return kept;
        }
    }
    const Bounds& bounds = blocks_[block];
    GRAPE_ASSIGN(const std::string_view bytes, stored(bounds, window));
    const auto made = std::make_shared<Block>();
    GRAPE_ASSIGN(made->buffers.emplace_back(), codec_.decode(bytes, bounds.offset));
    const std::vector<Entry>& entries = made->entries;
    GRAPE_TRY(decode_entries(made->buffers.back(), made->entries));
    if (entries.empty() || entries.front().key != bounds.first ||
        entries.back().key != bounds.last ||
        std::ranges::adjacent_find(entries, std::ranges::greater_equal(), &Entry::key) !=
            entries.end())
        return malformed();
    const base::MutexLock lock(mutex_);
    recent_.emplace_front(block, made);
    if (recent_.size() > kRecentMax) recent_.pop_back();
    return BlockPtr(made);
}

}  // namespace

std::shared_ptr<const Run> make_memory_run(Block unsorted) {
    return std::make_shared<MemoryRun>(std::move(unsorted));
}

Result<std::shared_ptr<const Run>> open_table(std::shared_ptr<Fetcher> fetcher,
                                              const TablePlace& place, BlockCodec codec,
                                              std::string tail) {
    const auto table =
        std::make_shared<Table>(std::move(fetcher), place, std::move(codec), std::move(tail));
    GRAPE_TRY(table->read_index());
    return std::shared_ptr<const Run>(table);
}

TableWriter::TableWriter(objects::Upload& out, const Object& object, BlockCodec codec,
                         uint64_t expected_bytes)
    : out_(out), codec_(std::move(codec)), place_{object} {
    while (uint64_t{block_bytes_} * block_bytes_ < 16 * expected_bytes) block_bytes_ *= 2;
}

Status TableWriter::add(const Entry& entry) {
    GRAPE_DCHECK(blocks_.empty() || blocks_.back().last < entry.key);
    // Otherwise a scan of an empty tree between two others would fetch their block.
    if (!block_.empty() && (block_.size_bytes() >= block_bytes_ ||
                            !blocks_.back().last.starts_with(entry.key.substr(0, 1))))
        GRAPE_TRY(end_block());
    if (block_.empty()) blocks_.push_back({std::string(entry.key), ""});
    blocks_.back().last = entry.key;
    entry.value ? block_.put(entry.key, *entry.value) : block_.remove(entry.key);
    return {};
}

Status TableWriter::write(std::string_view raw, Run::Bounds& bounds) {
    bounds.offset = place_.object.size_bytes;
    GRAPE_ASSIGN(const std::string stored, codec_.encode(raw, bounds.offset));
    bounds.size_bytes = stored.size();
    place_.object.size_bytes += stored.size();
    return out_.append(stored);
}

Status TableWriter::end_block() {
    constexpr uint64_t kTailBytesMax = 16u << 20;
    if (is_in_large_tree(blocks_.back().last) || tail_bytes_ >= kTailBytesMax) {
        GRAPE_TRY(write(block_.bytes(), blocks_.back()));
    } else {
        tail_.emplace_back(blocks_.size() - 1, block_.bytes());
        tail_bytes_ += block_.size_bytes();
    }
    block_.clear();
    return {};
}

Result<TablePlace> TableWriter::finish() {
    constexpr uint64_t kWholeBytesMax = 256u << 10;  // a smaller table is fetched at once
    if (!block_.empty()) GRAPE_TRY(end_block());
    place_.tail_offset = place_.object.size_bytes < kWholeBytesMax ? 0 : place_.object.size_bytes;
    for (const auto& [block, raw] : tail_) GRAPE_TRY(write(raw, blocks_[block]));
    std::string index;
    for (const Run::Bounds& each : blocks_) {
        for (const std::string* const key : {&each.first, &each.last}) {
            base::append_varint(index, key->size());
            index += *key;
        }
        base::append_varint(index, each.offset);
        base::append_varint(index, each.size_bytes);
    }
    Run::Bounds of_index;
    GRAPE_TRY(write(index, of_index));
    place_.index_offset = of_index.offset;
    GRAPE_TRY(out_.finish());
    return place_;
}

}  // namespace grape::storage::archive
