// Shipper: sends the journal of a database to its archive (docs/design/0033).
//
// Invariants: the head is replaced only if no other writer has changed it, and only after all
// objects that the new head names are complete. After a failure, the head is read again, so a step
// can be repeated whatever has reached the store. The archive never has a batch that the database
// could lose in a crash.
//
// Not thread-safe.
#pragma once

#include <map>
#include <memory>
#include <optional>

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
    // Sends all batches that were written before the call.
    base::Status ship();
    // Ends the period, if it has changes. With `is_full`, no deleted value stays in its tables.
    base::Status end_period(bool is_full = false);
    // Sends a blob of the head again if the archive has lost it.
    base::Status make_sure_of(const Object& blob);
    // Tells readers that the periods before this one are gone.
    base::Status set_oldest(uint64_t sequence);

    // Null until claim() has succeeded, and after a failure.
    const Head* head() const { return stored_ ? &stored_->head : nullptr; }
    const ObjectsByKey& objects() const { return objects_; }  // in the state of the head
    const std::shared_ptr<Fetcher>& fetcher() const { return fetcher_; }
    bool may_have_claimed() const { return may_have_claimed_; }
    uint64_t sent_bytes() const { return sent_bytes_; }

  private:
    using Items = std::vector<Journal::ItemPtr>;

    base::Status check_owner(const Head& head, uint64_t key_check) const;
    base::Status check_is_empty() const;
    base::Status check_far_objects() const;
    base::Result<std::string> read_end(const Object& blob) const;
    base::Status check_conditions();
    base::Status load_objects(const Head& head);
    base::Status replace_head(Head next);
    uint64_t next_sequence() const { return stored_->head.period.outline.last_sequence + 1; }
    base::Result<Object> new_object(Kind kind) const;
    base::Status send_changes(const Items& items);
    base::Status send_state();
    base::Result<Period> write_state(Iterator& all, ObjectsByKey& named);
    base::Status begin_period(Period period, Head next);
    base::Result<TablePlace> write_table(uint64_t expected_bytes,
                                         const std::function<base::Status(TableWriter&)>& fill);
    // Returns the object that has or will have a blob file.
    Object object_for(const Object& file) const;
    base::Status send_blob(const Object& object);
    // Sends what `pieces` lack of a log file, and adds it to them.
    base::Status send_log(const Object& file, std::vector<Object>& pieces);

    const std::shared_ptr<objects::ObjectStore> store_;
    const std::shared_ptr<Journal> journal_;
    ShipperOptions options_;
    const objects::Stop stop_;
    const std::shared_ptr<Fetcher> fetcher_;
    std::optional<StoredHead> stored_;
    bool has_claimed_ = false, may_have_claimed_ = false;
    ObjectsByKey objects_;
    // Blobs in the archive by their tags: those of `objects_`, and those that no head names yet.
    std::map<uint64_t, Object> blobs_;
    uint64_t sent_bytes_ = 0;
};

}  // namespace grape::storage::archive
