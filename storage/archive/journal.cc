#include "storage/archive/journal.h"

#include <algorithm>

#include "core/base/nomem.h"
#include "storage/key_format.h"
#include "storage/record_codec.h"
#include "storage/stores/forwarding_store.h"

namespace grape::storage::archive {

using base::MutexLock;
using base::Result;
using base::Status;

namespace {

constexpr uint64_t kItemBytes = 256;  // besides its batch

class JournalStore final : public stores::ForwardingStore {
  public:
    JournalStore(std::unique_ptr<Store>& inner, std::shared_ptr<Journal> journal)
        : ForwardingStore(std::move(inner)), journal_(std::move(journal)) {}
    Status write(const WriteBatch& batch, Sync sync) override {
        return batch.empty() ? inner().write(batch, sync) : journal_->write(batch, sync);
    }

  private:
    const std::shared_ptr<Journal> journal_;
};

void put_number(WriteBatch& batch, uint64_t session, uint64_t number) {
    std::string value;
    base::append_le(value, number);
    batch.put(session_key(session), value);
}

}  // namespace

Result<std::optional<FileUse>> file_use_of(const Entry& entry) {
    const auto segment = parse_segment_key(entry.key);
    const auto log = parse_log_key(entry.key);
    if (!segment && !log) return std::optional<FileUse>();
    FileUse use{std::string(entry.key)};
    if (entry.value && segment) {
        GRAPE_ASSIGN(const SegmentRecord record, decode_segment(*entry.value));
        use.file = {0, record.blob.root_checksum, static_cast<Kind>(blob_kind(segment->index)),
                    record.blob.file_number, record.blob.size_bytes};
    } else if (entry.value) {
        GRAPE_ASSIGN(const LogPosition position, decode_log_position(*log, *entry.value));
        use.file = {0, 0, Kind::log, *log, position.length_bytes};
    }
    return std::optional(std::move(use));
}

Result<std::shared_ptr<Journal>> Journal::attach(std::unique_ptr<Store>& store,
                                                 const JournalOptions& options) {
    std::map<uint64_t, uint64_t> sessions;
    uint64_t last = 0;
    GRAPE_TRY(scan(*store, tree_prefix(Tree::sessions),
                   [&](std::string_view key, std::string_view value) -> Status {
                       base::ByteReader in(value);
                       const auto session = parse_session_key(key);
                       last = std::max(last, sessions[session.value_or(0)] = in.le<uint64_t>());
                       if (session && in.done()) return {};
                       return Status::make_corrupt("store: malformed session");
                   }));
    if (options.session == 0 && sessions.empty()) return std::shared_ptr<Journal>();
    const auto journal = std::make_shared<Journal>(*store, options);
    journal->sessions_ = std::move(sessions);
    {
        const MutexLock lock(journal->mutex_);
        journal->last_number_ = last;
        journal->is_dropped_ = options.session == 0;
        journal->lost_since_us_ = base::Clock::system().monotonic_us();
        journal->copied_number_ = last;
    }
    store = std::make_unique<JournalStore>(store, journal);
    return journal;
}

Result<std::shared_ptr<Journal::Item>> Journal::item_of(const WriteBatch& batch) const {
    const auto item = std::make_shared<Item>();
    item->batch = batch;
    Status status;
    const auto see = [&](const Entry& entry) -> Status {
        if (entry.key.empty()) return {};
        const auto tree = static_cast<Tree>(entry.key[0]);
        if (tree == Tree::commits && entry.value) {
            item->moment.commit = parse_commit_key(entry.key).value_or(0);
        } else if (tree == Tree::segments || tree == Tree::logs) {
            GRAPE_ASSIGN(std::optional<FileUse> use, file_use_of(entry));
            if (use) item->files.push_back(*std::move(use));
        } else if (options_.keys != nullptr && entry.key.starts_with(collection_prefix())) {
            const auto secret = options_.keys->find(parse_catalogue_number(entry.key).value_or(0));
            const std::string key = base::cat(kSecretsTree, entry.key);
            entry.value&& secret ? item->batch.put(key, base::as_text(secret->stored.bytes()))
                                 : item->batch.remove(key);
        }
        return {};
    };
    batch.for_each(
        [&](std::string_view key, std::string_view value) {
            if (status.ok()) status = see({key, value});
        },
        [&](std::string_view key) {
            if (status.ok()) status = see({key, std::nullopt});
        });
    GRAPE_TRY(status);
    return item;
}

// Nothing may fail after the inner write.
Status Journal::write(const WriteBatch& batch, Sync sync) {
    const MutexLock writing(write_mutex_);
    WriteBatch numbered;
    Items added;
    GRAPE_TRY(base::catch_nomem([&]() -> Status {
        std::shared_ptr<Item> item;
        if (options_.session != 0) {
            GRAPE_ASSIGN(item, item_of(batch));
        }
        numbered = batch;
        const MutexLock lock(mutex_);
        put_number(numbered, options_.session, last_number_ + 1);
        if (item == nullptr) return {};
        item->number = last_number_ + 1;
        item->written = Reading::of(*options_.clock);
        item->moment.wall_ms =
            std::min(item->written.wall_ms, options_.commit_ms ? options_.commit_ms() : UINT64_MAX);
        item->is_synced = sync == Sync::yes;
        added.emplace_back(item, base::Clock::system().monotonic_us());
        for (const FileUse& use : item->files) {
            if (!is_dropped_ && use.file.size_bytes != 0)
                pins_[use.file.file_number] = {item->number, use.file.size_bytes};
        }
        return {};
    }));
    Status written = inner_.write(numbered, sync);
    // The database must be able to free space, and to delete the files of this batch.
    if (written.is_shortage()) drop();
    if (written.ok() && keep(added) && options_.on_write) options_.on_write();
    return written;
}

bool Journal::keep(Items& added) {
    const MutexLock lock(mutex_);
    ++last_number_;
    if (added.empty()) return false;
    if (is_dropped_) {
        if (lost_since_us_) return false;
        lost_since_us_ = added.front().second;
        return true;
    }
    const bool is_news = items_.empty() || !added.front().first->files.empty();
    bytes_ += added.front().first->batch.size_bytes() + kItemBytes;
    items_.splice(items_.end(), added);
    if (bytes_ > options_.bytes_max) drop_locked();
    return is_news || is_dropped_ || bytes_ >= options_.bytes_max / 16;
}

Status Journal::store_session() {
    const MutexLock writing(write_mutex_);
    WriteBatch batch;
    batch.frees_files = true;  // a full disk must not prevent opening
    put_number(batch, options_.session, backlog().last_number);
    return inner_.write(batch, Sync::yes);
}

Journal::Mark Journal::mark() {
    const MutexLock writing(write_mutex_);
    const MutexLock lock(mutex_);
    return {last_number_, Reading::of(*options_.clock)};
}

// A few stay, for an archive that was out of reach, such as one on a disk that was not mounted.
Status Journal::forget_old_sessions() {
    constexpr size_t kKeptMax = 32;
    std::vector<std::pair<uint64_t, uint64_t>> by_age;
    for (const auto& [session, number] : sessions_) by_age.emplace_back(number, session);
    std::ranges::sort(by_age);
    WriteBatch batch;
    for (size_t i = 0; i + kKeptMax < by_age.size(); ++i)
        batch.remove(session_key(by_age[i].second));
    return batch.empty() ? Status() : inner_.write(batch, Sync::no);
}

Journal::Copy Journal::begin_copy() {
    const MutexLock writing(write_mutex_);
    std::unique_ptr<Iterator> all = inner_.iterate("");
    const MutexLock lock(mutex_);
    drop_locked();
    is_dropped_ = false;
    pins_all_ = true;
    copied_number_ = last_number_;
    return {std::move(all), {last_number_, Reading::of(*options_.clock)}};
}

void Journal::pin_copy(std::vector<uint64_t> files) {
    std::ranges::sort(files);
    const MutexLock lock(mutex_);
    copy_pins_ = std::move(files);
    pins_all_ = false;
}

bool Journal::has_written(uint64_t session, uint64_t number) const {
    const auto found = sessions_.find(session);
    return session == options_.session || (found != sessions_.end() && number <= found->second);
}

bool Journal::was_archived() const {
    const auto without = sessions_.find(0);
    const uint64_t number = without == sessions_.end() ? 0 : without->second;
    return std::ranges::any_of(
        sessions_, [number](const auto& each) { return each.first != 0 && each.second >= number; });
}

std::optional<std::vector<Journal::ItemPtr>> Journal::after(uint64_t number,
                                                            uint64_t bytes_max) const {
    const MutexLock lock(mutex_);
    if (is_dropped_ || number < last_number_ - items_.size() || number > last_number_)
        return std::nullopt;
    std::vector<ItemPtr> out;
    uint64_t bytes = 0;
    for (auto each = items_.begin(); each != items_.end() && bytes < bytes_max; ++each) {
        if (each->first->number <= number) continue;
        out.push_back(each->first);
        bytes += each->first->batch.size_bytes();
    }
    return out;
}

void Journal::release(uint64_t number) {
    const MutexLock lock(mutex_);
    for (; !items_.empty() && items_.front().first->number <= number; items_.pop_front())
        bytes_ -= items_.front().first->batch.size_bytes() + kItemBytes;
    std::erase_if(pins_, [number](const auto& each) { return each.second.number <= number; });
    if (number >= (is_dropped_ ? last_number_ : copied_number_)) lost_since_us_.reset();
}

void Journal::drop_locked() {
    if (!lost_since_us_ && !items_.empty()) lost_since_us_ = items_.front().second;
    items_.clear();
    pins_.clear();
    bytes_ = 0;
    is_dropped_ = true;
}

void Journal::drop() {
    const MutexLock lock(mutex_);
    drop_locked();
}

Journal::Backlog Journal::backlog() const {
    const MutexLock lock(mutex_);
    const bool is_older = lost_since_us_ || items_.empty();
    uint64_t file_bytes = 0;
    for (const auto& [file, pin] : pins_) file_bytes += pin.size_bytes;
    return {last_number_, bytes_, file_bytes, is_older ? lost_since_us_ : items_.front().second};
}

bool Journal::may_remove(uint64_t file_number) {
    const MutexLock lock(mutex_);
    if (pins_all_ || std::ranges::binary_search(copy_pins_, file_number)) return false;
    const auto found = pins_.find(file_number);
    if (found == pins_.end()) return true;
    found->second.is_unneeded = true;
    uint64_t kept_bytes = 0;
    for (const auto& [file, pin] : pins_) kept_bytes += pin.is_unneeded ? pin.size_bytes : 0;
    if (kept_bytes > options_.kept_file_bytes_max) drop_locked();
    return is_dropped_;
}

}  // namespace grape::storage::archive
