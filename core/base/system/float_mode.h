// DefaultFloatMode: while it exists, its thread rounds to the nearest number, keeps subnormal
// numbers and has no traps, whatever the program has set. Threads that start meanwhile inherit
// that. Not thread-safe: it belongs to one thread.
#pragma once

#include <cfenv>

namespace grape::base::system {

class DefaultFloatMode {
  public:
    DefaultFloatMode() noexcept;
    ~DefaultFloatMode();
    DefaultFloatMode(const DefaultFloatMode&) = delete;
    DefaultFloatMode& operator=(const DefaultFloatMode&) = delete;

  private:
    bool has_changed_;
    std::fenv_t before_ = {};
};

}  // namespace grape::base::system
