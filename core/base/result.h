// Result<T>: a value, or the Status that explains why there is none; and two macros that return
// errors to the caller. Unlike std::expected, it converts from a Status.
// Not thread-safe: an ordinary value type.
#pragma once

#include <new>
#include <optional>
#include <type_traits>
#include <utility>

#include "core/base/check.h"
#include "core/base/status.h"

namespace grape::base {

template <typename T>
class [[nodiscard]] Result {
  public:
    Result(T value) : value_(std::move(value)), has_value_(true) {}  // NOLINT: meant to be implicit
    Result(Status status) : status_(std::move(status)) {             // NOLINT: meant to be implicit
        GRAPE_DCHECK(!status_.ok());
    }
    Result(const Result& other) : has_value_(other.has_value_), status_(other.status_) {
        if (has_value_) new (&value_) T(other.value_);
    }
    // NOLINTNEXTLINE(performance-noexcept-move-constructor): some containers allocate when moved
    Result(Result&& other) noexcept(std::is_nothrow_move_constructible_v<T>) { take(other); }
    Result& operator=(Result other) {
        if (std::exchange(has_value_, false)) value_.~T();
        take(other);
        return *this;
    }
    ~Result() {
        if (has_value_) value_.~T();
    }

    bool ok() const { return has_value_; }
    const Status& status() const { return status_; }
    T& value() & {
        GRAPE_DCHECK(has_value_);
        return value_;
    }
    const T& value() const& {
        GRAPE_DCHECK(has_value_);
        return value_;
    }
    T&& value() && { return std::move(value()); }
    T* operator->() { return &value(); }
    const T* operator->() const { return &value(); }
    T& operator*() & { return value(); }
    const T& operator*() const& { return value(); }

  private:
    void take(Result& other) {
        if (other.has_value_) new (&value_) T(std::move(other.value_));
        has_value_ = other.has_value_;
        status_ = std::move(other.status_);
    }

    // With a std::optional for each T, the engine would take 6 % longer to compile.
    union {
        T value_;  // NOLINT(readability-identifier-naming): private
    };
    bool has_value_ = false;
    Status status_;
};

}  // namespace grape::base

#define GRAPE_CONCAT_INNER(a, b) a##b
#define GRAPE_CONCAT(a, b) GRAPE_CONCAT_INNER(a, b)

// Returns from the enclosing function if `expression` is a Status other than ok.
#define GRAPE_TRY(expression)                                                              \
    do {                                                                                   \
        if (::grape::base::Status grape_try_status = (expression); !grape_try_status.ok()) \
            [[unlikely]] {                                                                 \
            return grape_try_status;                                                       \
        }                                                                                  \
    } while (false)

// GRAPE_ASSIGN(auto x, f()): declares x with the value of a Result, or returns its Status from the
// enclosing function.
#define GRAPE_ASSIGN(declaration, expression) \
    GRAPE_ASSIGN_NAMED(GRAPE_CONCAT(grape_result_, __LINE__), declaration, expression)
#define GRAPE_ASSIGN_NAMED(result, declaration, expression) \
    auto result = (expression);                             \
    if (!result.ok()) [[unlikely]]                          \
        return result.status();                             \
    declaration = std::move(result).value()
