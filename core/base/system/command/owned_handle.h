// OwnedHandle closes a handle when it ends. Not thread-safe.
#pragma once

#include <utility>

#include "core/base/system/files.h"

namespace grape::base::system::command {

class OwnedHandle {
  public:
    OwnedHandle() = default;
    explicit OwnedHandle(Handle handle) : handle_(handle) {}
    OwnedHandle(OwnedHandle&& other) noexcept : handle_(std::exchange(other.handle_, kNoHandle)) {}
    ~OwnedHandle() { reset(); }

    Handle get() const { return handle_; }
    void reset(Handle other = kNoHandle) {
        if (handle_ != kNoHandle) close(handle_);
        handle_ = other;
    }

  private:
    Handle handle_ = kNoHandle;
};

}  // namespace grape::base::system::command
