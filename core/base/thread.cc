#include "core/base/thread.h"

#include <memory>
#include <new>

#include "core/base/check.h"
#include "core/base/nomem.h"

namespace grape::base {

Thread::~Thread() {
    GRAPE_DCHECK(!started_);
}

Status Thread::start(const std::string& name, std::function<void()> body, system::Step step) {
    GRAPE_DCHECK(!started_);
    try {
        auto start = std::make_unique<system::ThreadStart>(
            system::ThreadStart{name, std::move(body), std::move(step)});
        if (!system::start_thread(std::move(start), handle_))
            return Status::make_nomem("cannot start thread '", name, "'");
        started_ = true;
        return {};
    } catch (const std::bad_alloc&) {
        return out_of_memory();
    }
}

bool Thread::is_current() const {
    return started_ && system::is_current_thread(handle_);
}

void Thread::join() {
    if (!started_) return;
    system::join_thread(handle_);
    started_ = false;
}

}  // namespace grape::base
