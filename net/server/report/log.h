// Log: passes one line for each event to the program, as text or JSON. Values are escaped,
// so that a client cannot forge lines. Thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "core/base/datetime.h"
#include "core/base/log.h"
#include "net/server/settings/program.h"
#include "net/server/settings/settings.h"

namespace grape::net::server::report {

// Empty texts are left out.
using Fields =
    std::vector<std::pair<std::string_view, std::variant<std::string_view, int64_t, double>>>;

class Log {
  public:
    // `program` must outlive this object.
    Log(const settings::Settings& settings, const settings::Program& program);
    bool shows(base::LogLevel level) const { return level <= level_; }
    // `event` is a constant text.
    void write(base::LogLevel level, std::string_view event, const Fields& fields = {}) const;

  private:
    const settings::Program& program_;
    const base::LogLevel level_;
    const bool is_json_;
};

using base::time_text;
// Returns a JSON object and a line break.
std::string json_line(const Fields& fields);

}  // namespace grape::net::server::report
