// IndexCost: estimates a third of the memory that payload indexes need for a payload, until they
// are in a file.
//
// The estimate decides whether an entry is refused, so it is part of the format. It does not use
// the tokenizers, whose Unicode tables can differ between nodes. Immutable once it is filled.
#pragma once

#include <vector>

#include "core/payload/payload.h"
#include "core/request/values.h"

namespace grape::net::cluster::host {

class IndexCost {
  public:
    void add(payload::JsonPath path, const request::FieldSchema& schema);
    // Returns whether it has an index of this path that costs the same.
    bool has(const payload::JsonPath& path, const request::FieldSchema& schema) const;
    bool empty() const { return indexes_.empty(); }
    uint64_t row_bytes() const {
        return 24 * indexes_.size();
    }  // for each point, without its values
    uint64_t of(payload::PayloadView payload) const;
    // For a value at `key`: assumes that each index with the same first key takes all of it.
    uint64_t of_part(const payload::JsonPath& key, payload::PayloadView value) const;

  private:
    struct Index {
        payload::JsonPath path;
        bool has_tokens = false;
        uint64_t prefixes_max = 0;  // of one word

        uint64_t of_value(payload::PayloadView value) const;
        uint64_t of_text(std::string_view text) const;
    };

    std::vector<Index> indexes_;
};

}  // namespace grape::net::cluster::host
