#include "storage/stores/disk_reserve.h"

#include <algorithm>

#include "storage/key_format.h"

namespace grape::storage::stores {

using base::Status;

namespace {

constexpr uint64_t kOpeningBytes = 32u << 10;  // for a manifest, a log and CURRENT
constexpr uint64_t kSmallBatchBytes = 1024;
constexpr uint64_t kCreditBytesMin = 64u << 10;
constexpr uint64_t kDeletionBytesMax = 8u << 20, kCompactionBytesMax = 128u << 20;

}  // namespace

// Some file systems report no sizes.
uint64_t DiskReserve::free_bytes() const {
    base::system::DiskSpace disk;
    const bool is_known = base::system::read_disk_space(path_.parent().name(), disk) == 0;
    return is_known && disk.total_bytes != 0 ? disk.free_bytes + disk.superuser_bytes : INT64_MAX;
}

Status DiskReserve::check_free(uint64_t bytes) const {
    const uint64_t available = free_bytes();
    if (available >= bytes) return {};
    return Status::make_io("the disk is full: ", available >> 10, " KiB are free, but ",
                           (bytes + 1023) >> 10, " KiB are needed; delete data or free some space")
        .because(base::Reason::no_space);
}

// On a disk with too little space, the reserve takes what is free. A copied reserve may be sparse,
// so its space is allocated even if its size is right.
Status DiskReserve::resize(uint64_t size_bytes) {
    using Mode = base::File::Mode;
    GRAPE_ASSIGN(
        base::File file,
        base::File::open(path_, base::exists(path_) ? Mode::change : Mode::create, nullptr));
    GRAPE_ASSIGN(const uint64_t before, file.size());
    if (size_bytes < before) GRAPE_TRY(file.truncate(size_bytes));
    const Status room = check_free(size_bytes - std::min(before, size_bytes));
    const int error = base::system::reserve(
        file.descriptor(), room.ok() ? size_bytes : std::min(size_bytes, before + free_bytes()));
    return error == 0 || !room.ok() ? room : base::errno_status(error, "reserve", path_.text());
}

// A compaction may rewrite all tables of a small store. That is too much for a file, so it is only
// kept free of this database's own data. Other failures than a full disk do not stop writes.
Status DiskReserve::renew(const LevelDbInstance& store, uint64_t bytes) {
    credit_bytes_ = 0;
    GRAPE_ASSIGN(const uint64_t tables, store.table_bytes("", "\xff"));
    const uint64_t logged = store.logged_bytes();
    const uint64_t credit = bytes + std::max(kCreditBytesMin, logged / 4);
    Status resized = resize(3 * kOpeningBytes + logged + credit + undo_bytes_.value_or(0) +
                            std::min(tables / 32, kDeletionBytesMax));
    if (resized.reason() == base::Reason::no_space) return resized;
    GRAPE_TRY(check_free(credit + std::min(tables + logged, kCompactionBytesMax)));
    credit_bytes_ = credit;
    is_released_ = false;
    return {};
}

// The removal of a key goes to a log and then to a table, and allow_upkeep() wants room to spare.
void DiskReserve::note_batch(const WriteBatch& batch) {
    constexpr uint64_t kCopies = 3, kEntryBytes = 16;
    if (path_.empty()) return;
    const std::string undo = undo_key();
    uint64_t bytes = 0;
    batch.for_each(
        [&](std::string_view key, std::string_view) {
            bytes += key.size() + kEntryBytes;
            if (key == undo) undo_bytes_ = undo_bytes_.value_or(0);
        },
        [&](std::string_view key) {
            if (key == undo) undo_bytes_.reset();
        });
    if (!undo_bytes_ || !batch.adds_data) return;
    *undo_bytes_ += kCopies * bytes;
    credit_bytes_ = 0;
}

Status DiskReserve::allow_new_data(const LevelDbInstance& store, uint64_t bytes) {
    if (path_.empty()) return {};
    if (bytes >= credit_bytes_ && !renew(store, bytes).ok()) {
        store.env().background().wait_for_jobs();  // a compaction uses its room only for a while
        GRAPE_TRY(renew(store, bytes));
    }
    credit_bytes_ -= bytes;
    return {};
}

Status DiskReserve::allow_upkeep(const LevelDbInstance& store, uint64_t bytes, bool frees_files) {
    if (path_.empty()) return {};
    if (!is_released_ && (bytes < credit_bytes_ || renew(store, bytes).ok())) {
        credit_bytes_ -= bytes;
        return {};
    }
    // The last bytes are for the batches that delete a collection and its files.
    uint64_t floor = bytes <= kSmallBatchBytes ? kOpeningBytes * 3 / 2 : 2 * kOpeningBytes;
    if (frees_files) floor = kOpeningBytes;
    const uint64_t needed = floor + store.logged_bytes() + 2 * bytes;
    if (free_bytes() < needed) release();
    return check_free(needed);
}

void DiskReserve::release() {
    if (path_.empty()) return;
    is_released_ = true;
    credit_bytes_ = 0;
    static_cast<void>(base::remove_file(path_, nullptr));
}

void DiskReserve::fit(const LevelDbInstance& store) {
    if (path_.empty() || is_released_) return;
    static_cast<void>(base::catch_nomem([&] { return renew(store, 0); }));
}

}  // namespace grape::storage::stores
