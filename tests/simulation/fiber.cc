#include "tests/simulation/fiber.h"

#include <utility>

namespace grape::simulation {

Fiber::Fiber(Body body) {
    thread_ = std::thread([this, own = std::move(body)]() mutable {
        std::unique_lock lock(mutex_);
        changed_.wait(lock, [this] { return is_bodys_turn_; });
        lock.unlock();
        try {
            std::exchange(own, nullptr)(*this);
        } catch (...) {
            thrown_ = std::current_exception();
        }
        lock.lock();
        has_ended_ = true;
        is_bodys_turn_ = false;
        changed_.notify_one();
    });
}

Fiber::~Fiber() {
    is_dropped_ = true;
    if (!has_ended_) pass_turn(true);
    thread_.join();
}

void Fiber::pass_turn(bool to_body) {
    std::unique_lock lock(mutex_);
    is_bodys_turn_ = to_body;
    changed_.notify_one();
    changed_.wait(lock, [&] { return is_bodys_turn_ != to_body; });
}

void Fiber::resume() {
    pass_turn(true);
    if (thrown_) std::rethrow_exception(thrown_);
}

Fiber::Wake Fiber::waker() {
    return [self = shared_from_this()] { self->resume(); };
}

void Fiber::wait() {
    pass_turn(false);
    if (is_dropped_) throw Dropped();
}

}  // namespace grape::simulation
