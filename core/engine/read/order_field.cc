#include "core/engine/read/order_field.h"

#include <cmath>

namespace grape::engine::read {

using base::Result;
using base::Status;
using index::field::FieldKind;

Result<OrderField> OrderField::find(const ShardReader& reader, const payload::JsonPath& path,
                                    const request::FieldPath& at) {
    const query::FieldIndex* index = find_own_index(
        reader, path, {FieldKind::integer, FieldKind::floating, FieldKind::datetime});
    if (index != nullptr) return OrderField(index);
    return Status::make_invalid(request::FieldPath(at, "key").say(
        "field '", path.to_string(), "' has no integer, float or datetime index"));
}

// A float field has integers only beyond 2^53, where a double could not continue a page exactly.
request::OrderValue OrderField::value_of(std::string_view key) const {
    const payload::Number value = index::field::number_of_key(key);
    const double real = payload::rounded(value);
    if (index_->type.kind == FieldKind::floating && std::abs(real) < 0x1p53) return real;
    return value;
}

}  // namespace grape::engine::read
