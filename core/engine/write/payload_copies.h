// PayloadCopies: how much a set_payload with `[]` in its key adds to a payload. It copies its
// values into each element, so a small request can have a huge effect. Immutable.
#pragma once

#include "core/payload/path_tree.h"
#include "core/request/messages.h"

namespace grape::engine::write {

class PayloadCopies {
  public:
    // Returns nothing if the key has no `[]`. `operation` must outlive the result.
    static std::optional<PayloadCopies> of(const request::SetPayload& operation);

    // Returns the approximate size of all copies.
    uint64_t bytes_for(payload::PayloadView payload) const;
    // Returns the part of a payload that bytes_for() reads.
    payload::PathTree paths() const { return payload::PathTree({*key_}); }

  private:
    PayloadCopies(const payload::JsonPath& key, uint64_t copy_bytes)
        : key_(&key), copy_bytes_(copy_bytes) {}

    const payload::JsonPath* key_;
    uint64_t copy_bytes_;
};

}  // namespace grape::engine::write
