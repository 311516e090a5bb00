// Status: the result of an operation, as a code from a fixed list and a message for people.
//
// Invariants: the values of codes and details never change, because the C ABI uses the same values
// (tests compare these lists with grape.h). 0 is success, and negative values are errors.
// Most functions return one, so success must cost almost nothing. Copying never allocates.
// Not thread-safe: an ordinary value type.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/cat.h"

namespace grape::base {

// Name, value, text, and whether the same call can succeed if it is repeated unchanged.
#define GRAPE_STATUS_MAP(X)                                                                   \
    X(ok, 0, "ok", false)                                                                     \
    X(invalid, -1, "invalid argument", false)                                                 \
    X(not_found, -2, "not found", false)                                                      \
    X(exists, -3, "already exists", false)                                                    \
    X(unsupported, -4, "not supported", false)                                                \
    X(limit, -5, "limit exceeded", false)                                                     \
    X(conflict, -6, "conflict with another change", false)                                    \
    X(io, -7, "input/output error", false)                                                    \
    X(corrupt, -8, "damaged data", false)                                                     \
    X(nomem, -9, "out of memory", true)                                                       \
    X(busy, -10, "in use by another handle or process", true)                                 \
    X(closed, -11, "handle is closed", false)                                                 \
    X(forked, -12, "handle was inherited by a forked process", false)                         \
    X(readonly, -13, "database is read-only", false)                                          \
    X(full, -14, "collection is full", true)                                                  \
    X(unknown_outcome, -15, "write outcome is unknown until the database is reopened", false) \
    X(cancelled, -16, "cancelled", true)                                                      \
    X(internal, -17, "internal error", false)                                                 \
    X(retry, -18, "transaction has ended; run it again", false)                               \
    X(cross_shard, -19, "operation spans several shards", false)                              \
    X(key, -20, "missing or wrong encryption key", false)

enum class Code : int32_t {
#define GRAPE_STATUS_ENUM(name, value, text, retry) name = value,
    GRAPE_STATUS_MAP(GRAPE_STATUS_ENUM)
#undef GRAPE_STATUS_ENUM
};

// What `not_found` or `exists` refers to, for callers that handle the cases differently.
enum class Detail : uint8_t {
    none,
    database,
    collection,  // also an alias
    vector,
    point,
    transaction,
    savepoint,
    request
};

// Returns the text of a code, such as "not found", or "unknown status" for an unknown value.
std::string_view code_text(int32_t code);
// Returns the name of a code in the C ABI, such as "GRAPE_E_NOT_FOUND" or "GRAPE_OK".
std::string_view code_name(int32_t code);

class [[nodiscard]] Status {
  public:
    Status() = default;
    // Without memory to keep the message, it becomes "out of memory".
    [[gnu::cold]] Status(Code code, std::string message) noexcept;

    bool ok() const { return code_ == Code::ok; }
    Code code() const { return code_; }
    Detail detail() const { return detail_; }
    const std::string& message() const;
    // Returns the name and the message: "GRAPE_E_IO: append: No space left on device".
    std::string to_string() const;
    // Returns the same code and detail with "context: " before the message.
    Status with_context(std::string_view context) const;
    Status with_detail(Detail detail) && {
        detail_ = detail;
        return std::move(*this);
    }

    // Defines make_not_found(), make_io() and so on, one for each code. The message is the
    // concatenation of the arguments.
#define GRAPE_STATUS_MAKER(name, value, text, retry)                 \
    template <typename... Parts>                                     \
    [[gnu::cold]] static Status make_##name(const Parts&... parts) { \
        return Status(Code::name, cat(parts...));                    \
    }
    GRAPE_STATUS_MAP(GRAPE_STATUS_MAKER)
#undef GRAPE_STATUS_MAKER

  private:
    Code code_ = Code::ok;
    Detail detail_ = Detail::none;
    std::shared_ptr<const std::string> message_;  // null: empty
};

}  // namespace grape::base
