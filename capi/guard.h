// guard() wraps the body of every function of the C ABI: it copies the returned Status to the
// caller's grape_error and turns exceptions into status codes. Thread-safe: no shared state.
//
// Invariants: no exception reaches the caller. Code that may allocate or that computes with floats
// must therefore run inside the guarded body.
#pragma once

#include <exception>
#include <new>
#include <string_view>
#include <utility>

#include "capi/include/grape/grape.h"
#include "core/base/status.h"
#include "core/base/system/float_mode.h"

namespace grape::capi {

// Writes the status, the cause and the message, truncated to fit. Allocates nothing. `error` may
// be NULL.
void write_error(grape_error* error, base::Code code, std::string_view message,
                 base::Cause cause = {}) noexcept;

template <typename Body>
grape_status guard(grape_error* error, Body&& body) noexcept {
    const base::system::DefaultFloatMode float_mode;
    try {
        const base::Status status = std::forward<Body>(body)();
        write_error(error, status.code(), status.message(), status.cause());
        return static_cast<grape_status>(status.code());
    } catch (const std::bad_alloc&) {
        write_error(error, base::Code::nomem, "out of memory");
        return GRAPE_E_NOMEM;
    } catch (const std::exception& exception) {
        write_error(error, base::Code::internal, exception.what());
        return GRAPE_E_INTERNAL;
    } catch (...) {
        write_error(error, base::Code::internal, "unknown exception");
        return GRAPE_E_INTERNAL;
    }
}

inline base::Status null_argument(std::string_view name) {
    return base::Status::make_invalid(name, ": must not be NULL");
}

}  // namespace grape::capi
