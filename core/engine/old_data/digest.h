// Digest: a hash of the ids, versions, payloads and vectors of all points of a collection. It does
// not depend on the order in which they are added. A plain value.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "core/base/checksum.h"

namespace grape::engine::old_data {

// `id_hash` is the checksum of the key form of a point's id.
class Digest {
  public:
    void add_payload(uint64_t id_hash, std::string_view payload) {
        sum_ += base::checksum(payload, id_hash);
    }
    void add_version(uint64_t id_hash, uint64_t version) {
        sum_ += base::checksum(std::string_view("version"), id_hash + version);
    }
    void add_vector(uint64_t id_hash, std::string_view name, std::span<const float> values) {
        const base::Bytes bytes(reinterpret_cast<const uint8_t*>(values.data()),
                                values.size_bytes());
        sum_ += base::checksum(bytes, base::checksum(name, id_hash));
    }
    uint64_t value() const { return sum_; }

  private:
    uint64_t sum_ = 0;
};

}  // namespace grape::engine::old_data
