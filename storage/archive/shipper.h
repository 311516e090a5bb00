// Shipper: sends the journal of a database to its archive (docs/design/0033).
//
// Invariants: the head is replaced only if no other writer has changed it, and only after all
// objects that the new head names are complete. After a failure, the head is read again, so a step
// can be repeated whatever has reached the store. The archive never has a batch that the database
// could lose in a crash.
//
// Not thread-safe.
#pragma once

#include <memory>
#include <optional>

#include "storage/archive/file_sender.h"
#include "storage/archive/history.h"
#include "storage/archive/journal.h"

namespace grape::storage::archive {

inline constexpr uint64_t kKeepMs = 7 * 24 * 3'600'000;  // by default

struct ShipperOptions {
    base::Path files;  // the database's folder
    uint64_t database_id = 0;
    std::shared_ptr<const crypto::Keyring> keys = nullptr;
    const base::Clock* clock = &base::Clock::system();
    bool takes_over = false;  // replaces another writer at the first claim
    uint64_t keep_ms = 0;     // 0: as the head says
    uint64_t interval_ms = 0;
    bool has_worked = false;  // an earlier opening has claimed this archive
    bool is_named = true;     // by the program, and not only by the directory
    // Other replicas may be ahead, so it cannot tell up to when its archive is complete.
    bool is_replica = false;
    // Returns the files that are only in the archive. May be empty.
    std::function<std::vector<Object>()> far_objects = nullptr;
    // A period ends at either limit, because a reader loads all of its changes.
    uint64_t period_changes_max = 32, period_bytes_max = 32u << 20;
};

class Shipper {
  public:
    Shipper(std::shared_ptr<objects::ObjectStore> store, std::shared_ptr<Journal> journal,
            ShipperOptions options, objects::Stop stop);

    // Makes this session the writer, unless it is. Returns Code::exists if the archive belongs to
    // another database, or has a later state of this one.
    base::Status claim();
    // The next claim() reads the head again.
    void forget_head() { stored_.reset(); }
    // Sends all batches that were written before the call. With `marks`, the head also gets the
    // time of the call if there are none.
    base::Status ship(bool marks = false);
    // The same, when no commit can follow.
    base::Status close();
    // Begins a period that needs no table, changes or log of the earlier ones.
    base::Status send_anew();
    // Ends the period, if it has changes. With `is_full`, no deleted value stays in its tables.
    base::Status end_period(bool is_full = false);
    // Tells readers that the periods before this one are gone.
    base::Status set_oldest(uint64_t sequence);

    // Null until claim() has succeeded, and after a failure.
    const Head* head() const { return stored_ ? &stored_->head : nullptr; }
    // These two need head(). The next head has their changes.
    void set_audit_sequence(uint64_t sequence) { stored_->head.audit_sequence = sequence; }
    Lifetime& lifetime();

    const ObjectsByKey& objects() const { return objects_; }  // in the state of the head
    std::vector<Object> far_objects() const;
    const std::shared_ptr<Fetcher>& fetcher() const { return fetcher_; }
    const std::shared_ptr<const crypto::Keyring>& keys() const { return options_.keys; }
    FileSender& files() { return files_; }
    // Counts the successful claims. After each, the archive may be another than before.
    uint64_t claims() const { return claims_; }
    uint64_t sent_bytes() const { return sent_bytes_ + files_.sent_bytes(); }

  private:
    using Items = std::vector<Journal::ItemPtr>;

    base::Result<StoredHead> find_head(uint64_t key_check) const;
    base::Status check_owner(const Head& head, uint64_t key_check) const;
    base::Status check_far_objects() const;
    base::Status check_conditions();
    base::Status load_objects(const Head& head);
    base::Status replace_head(Head next);
    uint64_t next_sequence() const { return stored_->head.period.outline.last_sequence + 1; }
    base::Result<Object> new_object(Kind kind) const;
    bool fits_period(const Reading& time) const;
    // Makes the period of the head one that begins at `wall_ms`, and fits `time`.
    base::Status follow_clock(const Reading& time, uint64_t wall_ms);
    base::Status send_until(const Journal::Mark& mark);
    base::Status send_changes(Items items, const Journal::Mark& mark);
    base::Status record(const Journal::Mark& mark, bool closes);
    void date_state(uint64_t now_ms, Outline& own);
    base::Status send_state();
    base::Result<Period> write_state(Iterator& all, ObjectsByKey& named);
    base::Result<Period> merge_changes(bool is_full);
    base::Status begin_period(Period period, Head next);
    base::Result<TablePlace> write_table(uint64_t expected_bytes,
                                         const std::function<base::Status(TableWriter&)>& fill);

    const std::shared_ptr<objects::ObjectStore> store_;
    const std::shared_ptr<Journal> journal_;
    ShipperOptions options_;
    const objects::Stop stop_;
    const std::shared_ptr<Fetcher> fetcher_;
    FileSender files_;  // knows the blobs of `objects_`, and those that no head names yet
    std::optional<StoredHead> stored_;
    uint64_t claims_ = 0;
    ObjectsByKey objects_;
    Reading period_time_;  // by the clock of the period of the head
    Lifetime lifetime_;
    uint64_t lifetime_monotonic_ms_ = 0;  // of its last advance
    uint64_t sent_bytes_ = 0;
};

}  // namespace grape::storage::archive
