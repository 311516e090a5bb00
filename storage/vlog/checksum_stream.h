// ChecksumStream: computes the XXH3-64 checksum of data that arrives in pieces. The result equals
// base::checksum() of all the data.
//
// Not thread-safe: belongs to one owner.
#pragma once

#include <cstdint>

#include "core/base/bytes.h"

namespace grape::storage::vlog {

class ChecksumStream {
  public:
    explicit ChecksumStream(uint64_t seed);
    void add(base::Bytes bytes);
    uint64_t value() const;

  private:
    static constexpr size_t kStateBytes = 576;
    alignas(64) uint8_t state_[kStateBytes];  // holds an XXH3_state_t
};

}  // namespace grape::storage::vlog
