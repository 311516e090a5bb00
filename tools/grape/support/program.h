// Runs another program. Thread-safe: no shared state.
#pragma once

#include <optional>
#include <string>

namespace grape::cli::support {

// Runs a shell command with `input` as its stdin. Returns what it prints, or nothing if it fails.
std::optional<std::string> run_program(const std::string& program, const std::string& input);

}  // namespace grape::cli::support
