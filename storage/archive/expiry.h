// Expiry: deletes the periods of an archive that have ended long enough ago, and their objects.
//
// An object is garbage if it is older than the oldest period, and that period does not begin with
// it. This also covers what failed uploads have left. The head drops a period before anything of it
// is deleted, so all moments that it lists stay whole.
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
    Expiry(Shipper& shipper, const crypto::Key* store_key, const objects::Stop& stop)
        : shipper_(shipper), store_key_(store_key), stop_(stop) {}

    // Keeps all moments since `cutoff_ms`, and the objects in `used`.
    base::Status plan(uint64_t cutoff_ms, const std::vector<Object>& used);
    // Deletes a few objects, so that the shipper need not wait long.
    base::Status delete_some();
    bool has_work() const { return !doomed_.empty(); }

  private:
    base::Result<std::set<std::string>> names_in(const Outline& outline) const;

    Shipper& shipper_;
    const crypto::Key* const store_key_;
    const objects::Stop& stop_;
    std::vector<std::string> doomed_;
    uint64_t clean_before_ = 0;  // no garbage before this period is left, apart from `doomed_`
};

}  // namespace grape::storage::archive
