// Builder: collects the values of a column or a batch, and exports them through Arrow's C data
// interface. Not thread-safe.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "capi/include/grape/arrow.h"
#include "core/base/json.h"

namespace grape::capi::arrow {

class Builder {
  public:
    // `format` is that of uint64, float32, a large text, a large list of float32, or a struct.
    Builder(std::string name, const char* format);

    // Texts get other values as JSON. A struct does not pass the value on to its children.
    void add(const base::JsonValue* value);
    // The structs must be empty. They must be released even if this throws.
    void finish(ArrowSchema& schema, ArrowArray& array);

    std::vector<Builder> children;

  private:
    bool is(std::string_view format) const { return format_ == format; }
    void append(auto value) {
        bytes_[1].append(reinterpret_cast<const char*>(&value), sizeof(value));
    }

    std::string name_;
    const char* format_;
    int64_t length_ = 0, nulls_ = 0;
    std::array<std::string, 3> bytes_;  // which rows are valid; values or offsets; texts
};

}  // namespace grape::capi::arrow
