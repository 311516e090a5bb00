// FieldPath: where a value is in a request, for error messages: points[17].vector.image[3]. It is a
// chain of objects on the stack, and becomes text only if there is an error.
// Not thread-safe: belongs to one decoder.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

#include "core/base/status.h"

namespace grape::request {

class FieldPath {
  public:
    FieldPath() = default;
    FieldPath(const FieldPath& parent, std::string_view key) : parent_(&parent), key_(key) {}
    FieldPath(const FieldPath& parent, size_t index)
        : parent_(&parent), index_(index), is_item_(true) {}
    FieldPath(const FieldPath&) = delete;
    FieldPath& operator=(const FieldPath&) = delete;

    std::string text() const;  // "points[17].id"; "" for the request itself
    // Returns a message that starts with the path: "points[17].id: is required".
    template <typename... Parts>
    base::Sentence say(const Parts&... parts) const {
        base::Sentence out{text()};
        if (!out.text.empty()) {
            out.field_bytes = out.text.size();
            out.text += ": ";
        }
        (out.add(parts), ...);
        return out;
    }
    // Returns the error "is required".
    [[gnu::cold]] base::Status missing() const;

  private:
    const FieldPath* parent_ = nullptr;
    std::string_view key_;
    size_t index_ = 0;
    bool is_item_ = false;
};

}  // namespace grape::request
