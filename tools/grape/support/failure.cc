#include "tools/grape/support/failure.h"

#include <array>
#include <cerrno>

#include "core/base/system/files.h"
#include "tools/grape/support/json.h"

namespace grape::cli::support {
namespace {

constexpr std::array kExitCodes = {
    ExitInfo{Exit::ok, "ok", "done"},
    ExitInfo{Exit::internal, "internal", "a bug in grape; please report it"},
    ExitInfo{Exit::usage, "usage", "invalid command line"},
    ExitInfo{Exit::not_found, "not_found", "a database, collection, point or file does not exist"},
    ExitInfo{Exit::invalid, "invalid",
             "a value, file or request is invalid, unsupported or too large"},
    ExitInfo{Exit::exists, "exists", "the object already exists"},
    ExitInfo{Exit::busy, "busy", "the database is open in a process that does not share it"},
    ExitInfo{Exit::damaged, "damaged", "a file of the database is damaged"},
    ExitInfo{Exit::io, "io", "an operating system error"},
    ExitInfo{Exit::no_memory, "no_memory", "not enough memory"},
    ExitInfo{Exit::interrupted, "interrupted", "interrupted (Ctrl-C); the database is consistent"},
};

const char* exit_name(Exit code) {
    for (const ExitInfo& info : kExitCodes) {
        if (info.code == code) return info.name;
    }
    return "internal";
}

}  // namespace

std::span<const ExitInfo> exit_codes() {
    return kExitCodes;
}

Exit exit_of(grape_status status) {
    switch (status) {
        case GRAPE_E_NOT_FOUND:
            return Exit::not_found;
        case GRAPE_E_INVALID:
        case GRAPE_E_LIMIT:
        case GRAPE_E_UNSUPPORTED:
        case GRAPE_E_KEY:
            return Exit::invalid;
        case GRAPE_E_EXISTS:
        case GRAPE_E_CONFLICT:
        case GRAPE_E_RETRY:
            return Exit::exists;
        case GRAPE_E_BUSY:
            return Exit::busy;
        case GRAPE_E_CORRUPT:
            return Exit::damaged;
        case GRAPE_E_IO:
        case GRAPE_E_READONLY:
        case GRAPE_E_FULL:
        case GRAPE_E_UNKNOWN_OUTCOME:
            return Exit::io;
        case GRAPE_E_NOMEM:
            return Exit::no_memory;
        case GRAPE_E_CANCELLED:
            return Exit::interrupted;
        default:
            return status >= 0 ? Exit::ok : Exit::internal;
    }
}

std::string Failure::to_json() const {
    std::string json = "{\"error\":{\"exit_code\":" + std::to_string(static_cast<int>(code_)) +
                       ",\"name\":" + quote(exit_name(code_));
    if (status_ != GRAPE_OK) json += ",\"status\":" + quote(grape_status_name(status_));
    if (points_) json += ",\"points_imported\":" + std::to_string(*points_);
    return json + ",\"message\":" + quote_any(message_) + "}}";
}

Failure system_failure(const char* what, const std::string& path, int error) {
    const Exit code = error == ENOENT || error == ENOTDIR ? Exit::not_found
                      : error == ENOMEM                   ? Exit::no_memory
                                                          : Exit::io;
    return Failure(code, std::string(what) + " " + path + ": " + base::system::error_text(error));
}

}  // namespace grape::cli::support
