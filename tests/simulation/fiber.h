// Fiber: runs code that waits, such as a request, in virtual time. It has its own thread, but that
// runs only while the simulator's thread waits for it. So a run still depends only on its seed.
//
// A fiber lives as long as something can wake it. If a crash drops that, its stack is unwound.
#pragma once

#include <condition_variable>
#include <functional>
#include <memory>
#include <mutex>
#include <thread>

namespace grape::simulation {

class Fiber : public std::enable_shared_from_this<Fiber> {
  public:
    using Body = std::function<void(Fiber&)>;
    // Runs the fiber until it waits again, and throws what it has thrown.
    using Wake = std::function<void()>;

    explicit Fiber(Body body);
    ~Fiber();

    // Runs `body` until it first waits.
    static void start(Body body) { std::make_shared<Fiber>(std::move(body))->resume(); }
    // For the body: returns the function that ends its next wait(). The body must not keep it.
    Wake waker();
    void wait();

  private:
    struct Dropped {};

    void resume();
    // Lets the other thread run, and waits until it has passed the turn back.
    void pass_turn(bool to_body);

    std::mutex mutex_;
    std::condition_variable changed_;
    bool is_bodys_turn_ = false, is_dropped_ = false, has_ended_ = false;
    std::exception_ptr thrown_;
    std::thread thread_;
};

}  // namespace grape::simulation
