#include "core/request/field_path.h"

namespace grape::request {

std::string FieldPath::text() const {
    if (parent_ == nullptr) return {};
    std::string out = parent_->text();
    if (is_item_) {
        base::cat_append(out, base::cat('[', index_, ']'));
    } else {
        base::cat_append(out, base::cat(out.empty() ? "" : ".", key_));
    }
    return out;
}

base::Status FieldPath::missing() const {
    return base::Status::make_invalid(say("is required")).because(base::Reason::required);
}

}  // namespace grape::request
