// Expiry: deletes the periods of an archive that have ended long enough ago, and their objects.
//
// An object is garbage if it is older than the oldest period, and neither that period nor a
// later one that begins anew begins with it. This also covers what failed uploads have left. The
// head drops a period before anything of it is deleted, so all moments that it lists stay whole.
//
// Not thread-safe.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "storage/archive/shipper.h"

namespace grape::storage::archive {

class Expiry {
  public:
    // The arguments must outlive this object.
    Expiry(Shipper& shipper, const objects::Stop& stop) : shipper_(shipper), stop_(stop) {}

    // Deletes a few objects, so that the shipper need not wait long. A *pass* begins by finding the
    // garbage, and goes on after a refused deletion; its last step then fails too.
    base::Status step();
    bool has_work() const { return !doomed_.empty(); }

  private:
    // Returns the periods that stay, if there is garbage before them.
    base::Result<std::vector<Outline>> choose_kept();
    base::Status plan(const std::vector<Outline>& periods);
    base::Status add_names(const Outline& outline, std::set<std::string>& names) const;

    Shipper& shipper_;
    const objects::Stop& stop_;
    std::vector<std::string> doomed_;  // the oldest last
    base::Status refusal_;             // in this pass
    uint64_t clean_before_ = 0;  // no garbage before this period is left, apart from `doomed_`
    uint64_t claims_ = 0;        // of the shipper, when these were set
};

}  // namespace grape::storage::archive
