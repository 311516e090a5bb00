// Embedder: a model that turns texts into vectors. Thread-safe: several requests can call a model
// at the same time.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "core/base/json.h"
#include "core/base/result.h"
#include "core/request/values.h"

namespace grape::embed {

// Many models need different prefixes for the two.
enum class Role : uint8_t { document, query };

using Vector = std::variant<request::VectorData, request::SparseData>;

// Returns an error once the request is stopped. Only the thread of the request may call it.
using CheckStop = std::function<base::Status()>;

// The texts of one call. All are different, and each is followed by a zero byte.
struct Texts {
    const std::string& model;
    Role role;
    const base::JsonValue& options;  // an object
    std::vector<std::string_view> texts;
    CheckStop check_stop = [] { return base::Status(); };
};

class Embedder {
  public:
    virtual ~Embedder() = default;
    // Returns one vector for each text.
    virtual base::Result<std::vector<Vector>> embed(const Texts& texts) const = 0;
};

}  // namespace grape::embed
