// Program: what a server needs of the program that it runs in (grape/server.h). Any thread may call
// the functions.
#pragma once

#include <functional>
#include <string>

#include "core/base/log.h"
#include "core/base/status.h"

namespace grape::net::server::settings {

struct Program {
    bool owns_process = false;  // the server may change limits and handlers of the process
    std::function<void(base::LogLevel, const std::string& line)> log = [](auto, const auto&) {};
    // Is asked while a node waits for others at its first start.
    std::function<bool()> is_stopping = [] { return false; };
    // A node cannot go on.
    std::function<void(const base::Status&)> on_failure = [](const auto&) {};
};

}  // namespace grape::net::server::settings
