// OrderField: a payload field by whose values points can be sorted, because it has an index.
// Immutable; refers to the index of a ShardReader, which must outlive it.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "core/engine/read/shard_reader.h"
#include "core/request/field_path.h"

namespace grape::engine::read {

class OrderField {
  public:
    // Fails with Code::invalid if the field has no integer, float or datetime index. Ignores
    // indexes that the engine created automatically, because results must not depend on them.
    static base::Result<OrderField> find(const ShardReader& reader, const payload::JsonPath& path,
                                         const request::FieldPath& at);

    const query::FieldIndex& index() const { return *index_; }
    request::OrderValue value_of(std::string_view key) const;

  private:
    explicit OrderField(const query::FieldIndex* index) : index_(index) {}
    const query::FieldIndex* index_;
};

}  // namespace grape::engine::read
