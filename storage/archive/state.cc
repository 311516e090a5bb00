#include "storage/archive/state.h"

#include <algorithm>

namespace grape::storage::archive {

using base::Result;
using base::Status;

namespace {

// A position in one run, among the keys before `end`, unless that is empty.
class Cursor {
  public:
    explicit Cursor(std::shared_ptr<const Run> run) : run_(std::move(run)) {}

    const Entry* entry() const { return block_ == nullptr ? nullptr : &block_->entries[at_]; }
    Status seek(std::string_view key, std::string_view end) {
        const std::vector<Run::Bounds>& all = run_->blocks();
        const auto ends_before = [key](const Run::Bounds& each) { return each.last < key; };
        const auto found = std::partition_point(all.begin(), all.end(), ends_before);
        GRAPE_TRY(load(static_cast<size_t>(found - all.begin()), end));
        if (block_ == nullptr) return {};
        const std::vector<Entry>& entries = block_->entries;
        at_ = static_cast<size_t>(std::ranges::lower_bound(entries, key, {}, &Entry::key) -
                                  entries.begin());
        GRAPE_DCHECK(at_ < entries.size());
        return {};
    }
    Status next(std::string_view end) {
        return ++at_ < block_->entries.size() ? Status() : load(number_ + 1, end);
    }

  private:
    Status load(size_t number, std::string_view end) {
        const std::vector<Run::Bounds>& all = run_->blocks();
        block_ = nullptr;
        number_ = number;
        at_ = 0;
        if (number == all.size() || (!end.empty() && all[number].first >= end)) return {};
        GRAPE_ASSIGN(block_, run_->read(number, window_));
        return {};
    }

    std::shared_ptr<const Run> run_;
    std::shared_ptr<const Block> block_;
    Run::Window window_;
    size_t number_ = 0, at_ = 0;
};

class Merge final : public Iterator {
  public:
    Merge(const std::vector<std::shared_ptr<const Run>>& runs, std::string_view prefix,
          std::string end, bool has_removals)
        : cursors_(runs.begin(), runs.end()),
          prefix_(prefix),
          end_(std::move(end)),
          has_removals_(has_removals) {
        seek(prefix);
    }

    const Entry& entry() const { return *current_->entry(); }
    bool valid() const override { return status_.ok() && current_ != nullptr; }
    void next() override {
        step();
        settle();
    }
    void seek(std::string_view key) override {
        const std::string first(std::max(key, std::string_view(prefix_)));
        for (Cursor& each : cursors_) {
            if (status_.ok()) status_ = each.seek(first, end_);
        }
        settle();
    }
    std::string_view key() const override { return entry().key; }
    std::string_view value() const override { return *entry().value; }
    Status status() const override { return status_; }

  private:
    // The current cursor moves last, because it owns the key.
    void step() {
        for (Cursor& each : cursors_) {
            if (status_.ok() && &each != current_ && each.entry() && each.entry()->key == key())
                status_ = each.next(end_);
        }
        if (status_.ok()) status_ = current_->next(end_);
    }
    void settle() {
        while (status_.ok()) {
            current_ = nullptr;
            for (Cursor& each : cursors_) {
                if (each.entry() != nullptr && (current_ == nullptr || each.entry()->key < key()))
                    current_ = &each;
            }
            if (current_ != nullptr && !end_.empty() && key() >= end_) current_ = nullptr;
            if (current_ == nullptr || has_removals_ || entry().value) return;
            step();
        }
    }

    std::vector<Cursor> cursors_;
    const std::string prefix_, end_;
    const bool has_removals_;
    Cursor* current_ = nullptr;
    Status status_;
};

// Adds the entries up to the wish to `out`, and moves `moment` there.
Status replay(const Wish& wish, Block& out, Moment& moment) {
    size_t kept = 0;
    for (const std::string& change : out.buffers) {
        GRAPE_ASSIGN(const std::vector<Batch> batches, decode_batches(change));
        for (const Batch& batch : batches) {
            if (batch.moment.commit != 0 && !wish.allows(batch.moment)) {
                out.entries.resize(kept);
                return {};
            }
            GRAPE_TRY(decode_entries(batch.entries, out.entries));
            if (batch.moment.commit == 0) continue;
            moment = batch.moment;
            kept = out.entries.size();
        }
    }
    return {};
}

}  // namespace

Result<std::unique_ptr<State>> State::open(const std::shared_ptr<Fetcher>& fetcher,
                                           const Period& period, const Wish& wish,
                                           const crypto::Key* store_key) {
    constexpr uint64_t kLoadedBytesMax = 1u << 30;
    auto state = std::make_unique<State>();
    std::deque<std::string> stored;
    std::vector<Fetcher::Read> reads;
    const auto want = [&](const Object& object, uint64_t offset) -> Status {
        const auto size = static_cast<size_t>(object.size_bytes - offset);
        state->memory_bytes_ += size;
        if (state->memory_bytes_ > kLoadedBytesMax)
            return Status::make_limit("archive: the period is too large to load");
        reads.push_back({object, offset, base::as_mutable_bytes(stored.emplace_back(size, '\0'))});
        return {};
    };
    for (const TablePlace& table : period.tables) GRAPE_TRY(want(table.object, table.tail_offset));
    for (const Change& change : period.changes) {
        GRAPE_TRY(want(change.object, 0));
        if (!wish.allows(change.last)) break;
    }
    GRAPE_TRY(fetcher->read(reads));
    Runs runs(1);
    Block changes;
    for (size_t i = 0; i < reads.size(); ++i) {
        GRAPE_ASSIGN(BlockCodec codec, BlockCodec::of(reads[i].object, store_key));
        if (i < period.tables.size()) {
            GRAPE_ASSIGN(runs.emplace_back(), open_table(fetcher, period.tables[i],
                                                         std::move(codec), std::move(stored[i])));
        } else {
            GRAPE_ASSIGN(changes.buffers.emplace_back(),
                         codec.decode(std::exchange(stored[i], {}), 0));
        }
    }
    state->moment_ = period.outline.first;
    GRAPE_TRY(replay(wish, changes, state->moment_));
    runs.front() = make_memory_run(std::move(changes));
    const base::MutexLock lock(state->mutex_);
    state->runs_ = std::move(runs);
    return state;
}

State::Runs State::runs() const {
    const base::MutexLock lock(mutex_);
    return runs_;
}

Result<ObjectsByKey> State::objects() const {
    ObjectsByKey out;
    GRAPE_TRY(
        scan(*this, kObjectsTree, [&](std::string_view key, std::string_view value) -> Status {
            GRAPE_ASSIGN(out[std::string(key.substr(kObjectsTree.size()))], decode_objects(value));
            return {};
        }));
    return out;
}

Status State::merge(const std::function<Status(const Entry&)>& visit) const {
    Merge all(runs(), "", "", true);
    for (; all.valid(); all.next()) GRAPE_TRY(visit(all.entry()));
    return all.status();
}

Result<std::optional<std::string>> State::get(std::string_view key) const {
    const std::string end = base::cat(key, '\0');
    for (const std::shared_ptr<const Run>& run : runs()) {
        Cursor cursor(run);
        GRAPE_TRY(cursor.seek(key, end));
        const Entry* const found = cursor.entry();
        if (found != nullptr && found->key == key) return std::optional<std::string>(found->value);
    }
    return std::optional<std::string>();
}

std::unique_ptr<Iterator> State::iterate(std::string_view prefix) const {
    return std::make_unique<Merge>(runs(), prefix, end_of_prefix(prefix), false);
}

Result<std::optional<std::string>> State::last_key(std::string_view prefix) const {
    std::optional<std::string> last;
    GRAPE_TRY(scan(*this, prefix, [&last](std::string_view key, std::string_view) {
        last = key;
        return Status();
    }));
    return last;
}

Result<uint64_t> State::estimate_bytes(std::string_view prefix) const {
    uint64_t bytes = 0;
    for (const std::shared_ptr<const Run>& run : runs()) {
        for (const Run::Bounds& each : run->blocks())
            bytes += each.first.starts_with(prefix) ? each.size_bytes : 0;
    }
    return bytes;
}

Status State::write(const WriteBatch& batch, Sync) {
    Block block;
    GRAPE_TRY(decode_entries(block.buffers.emplace_back(batch.bytes()), block.entries));
    std::shared_ptr<const Run> run = make_memory_run(std::move(block));
    const base::MutexLock lock(mutex_);
    runs_.insert(runs_.begin(), std::move(run));
    return {};
}

}  // namespace grape::storage::archive
