// Audit: finds objects that an archive has lost, and sends them again if the database has them.
//
// The newest moment can always be repaired, unless a lost file had left the disk. An older one may
// stay damaged until it expires. A *round* checks the oldest period, from which a rule of the store
// deletes first, and some others in turn. The turn stays at a damaged period.
//
// The functions return the failures of the store, and not the damage. Not thread-safe.
#pragma once

#include <deque>
#include <set>
#include <string>
#include <vector>

#include "storage/archive/shipper.h"

namespace grape::storage::archive {

class Audit {
  public:
    // The arguments must outlive this object.
    Audit(Shipper& shipper, const objects::Stop& stop) : shipper_(shipper), stop_(stop) {}

    base::Status check_newest();
    // Reads objects of the newest moment whole, at a pace that covers all of them in `keep`.
    base::Status read_newest(uint64_t elapsed_ms);
    // Begins a round if necessary, and checks its next period.
    base::Status check_period();
    bool is_in_round() const { return !round_.empty(); }

    const base::Status& newest_damage() const { return newest_damage_; }
    const base::Status& older_damage() const { return older_damage_; }

  private:
    std::vector<Object> newest_objects() const;
    base::Status repair_newest(std::span<const Object> lost);
    base::Status read_whole(const Object& object) const;
    base::Status begin_round();
    // Returns the damage as Code::corrupt or Code::not_found.
    base::Status check(const Period& period);
    void note_damage(const Outline& outline, const base::Status& cause);

    Shipper& shipper_;
    const objects::Stop& stop_;
    base::Status newest_damage_, older_damage_;
    double unread_bytes_ = 0;  // by which read_newest() is behind its pace
    std::optional<uint64_t> next_read_;
    std::deque<Outline> round_;
    std::set<std::string> seen_;  // in this round
    uint64_t round_bytes_ = 0, round_periods_ = 0;
    base::Status missing_period_;
};

}  // namespace grape::storage::archive
