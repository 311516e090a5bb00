// Handles std::bad_alloc: converts it to a Status, and logs errors when memory has run out.
// Thread-safe.
#pragma once

#include <new>

#include "core/base/log.h"
#include "core/base/status.h"

namespace grape::base {

// Cannot throw: the text is short enough for the internal buffer of std::string.
inline Status out_of_memory() {
    return Status(Code::nomem, "out of memory");
}

// Returns the Status or Result of `work`, or out_of_memory() if it throws std::bad_alloc. The
// library's threads run their work in this function, because an exception that leaves a thread ends
// the process.
template <typename Work>
auto catch_nomem(const Work& work) -> decltype(work()) {
    try {
        return work();
    } catch (const std::bad_alloc&) {
        return out_of_memory();
    }
}

// Logs "about: status", or only the message of the status if there is no memory for more.
template <typename... Parts>
void log_failure(const Logger& logger, LogLevel level, const Status& failure,
                 const Parts&... about) {
    try {
        log(logger, level, cat(about..., ": ", failure.to_string()));
    } catch (const std::bad_alloc&) {
        log(logger, level, failure.message());
    }
}

}  // namespace grape::base
