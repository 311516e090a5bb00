// Failure is the exception that ends a command, with an exit code and a message for the user.
// main() catches it and prints the message to stderr. Not thread-safe: a plain value.
//
// Invariants: the meaning of an exit code never changes, because scripts depend on it.
#pragma once

#include <cstdint>
#include <exception>
#include <optional>
#include <span>
#include <string>
#include <utility>

#include "grape/grape.h"

namespace grape::cli::support {

// Exit codes of the program.
enum class Exit : int {
    ok = 0,
    internal = 1,
    usage = 2,
    not_found = 3,
    invalid = 4,
    exists = 5,
    busy = 6,
    damaged = 7,
    io = 8,
    no_memory = 9,
    interrupted = 130,
};

struct ExitInfo {
    Exit code;
    const char* name;     // in JSON
    const char* meaning;  // for help and man page
};
// All exit codes in ascending order.
std::span<const ExitInfo> exit_codes();
// Returns the exit code for an error of the library.
Exit exit_of(grape_status status);

class Failure : public std::exception {
  public:
    Failure(Exit code, std::string message, grape_status status = GRAPE_OK)
        : code_(code), status_(status), message_(std::move(message)) {}

    Exit code() const { return code_; }
    grape_status status() const { return status_; }  // GRAPE_OK: not from the library
    const std::string& message() const { return message_; }
    const char* what() const noexcept override { return message_.c_str(); }
    // The reason and the field of an error of the library; empty for other errors.
    const std::string& reason() const { return reason_; }
    const std::string& field() const { return field_; }
    Failure with_cause(std::string reason, std::string field) && {
        reason_ = std::move(reason);
        field_ = std::move(field);
        return std::move(*this);
    }
    // Returns a failure with the same code and status.
    Failure reworded(std::string message) const { return {code_, std::move(message), status_}; }

    // Number of points imported before the error, if the command was an import.
    void set_points(uint64_t points) { points_ = points; }

    // Returns the error as JSON: {"error": {"exit_code": 3, "name": "not_found", ...}}.
    std::string to_json() const;

  private:
    Exit code_;
    grape_status status_;
    std::string message_, reason_, field_;
    std::optional<uint64_t> points_;
};

// Returns an error such as "cannot open: FILE: No such file or directory" for an errno.
Failure system_failure(const char* what, const std::string& path, int error);

}  // namespace grape::cli::support
