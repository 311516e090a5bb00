#include "capi/shared/stopper.h"

#include <utility>

#include "capi/shared/session.h"
#include "core/base/nomem.h"

namespace grape::capi::shared {

using base::Status;

namespace {

constexpr uint64_t kPollEveryUs = 50'000;

constinit thread_local grape_stop* thread_token = nullptr;
constinit thread_local Stopper* innermost_stopper = nullptr;

}  // namespace

Stopper::Stopper(const Session& session, const std::atomic<bool>* cancelled)
    : session_(session),
      outer_(std::exchange(innermost_stopper, this)),
      token_(thread_token),
      cancelled_(cancelled) {}

Stopper::~Stopper() {
    innermost_stopper = outer_;
}

bool Stopper::is_inside(const Session& session) {
    const Stopper* each = innermost_stopper;
    while (each != nullptr && &each->session_ != &session) each = each->outer_;
    return each != nullptr;
}

bool Stopper::is_innermost_stopped() {
    return innermost_stopper != nullptr &&
           !base::catch_nomem([] { return innermost_stopper->check(); }).ok();
}

bool Stopper::is_cancelled() const {
    return (cancelled_ != nullptr && *cancelled_) ||
           (token_ != nullptr && __atomic_load_n(&token_->requested, __ATOMIC_RELAXED) != 0);
}

// The timeout counts from the first check, which Session::run() makes when a call begins.
Status Stopper::check_time() {
    if (token_ == nullptr || (token_->timeout_ms == 0 && token_->poll == nullptr)) return {};
    const uint64_t now_us = base::Clock::system().monotonic_us();
    if (begin_us_ == 0) begin_us_ = polled_us_ = now_us;
    if (token_->timeout_ms != 0 && (now_us - begin_us_) / 1000 >= token_->timeout_ms) {
        return Status::make_cancelled("the call took longer than its timeout of ",
                                      token_->timeout_ms, " ms");
    }
    if (token_->poll == nullptr || now_us - polled_us_ < kPollEveryUs) return {};
    const bool is_interrupted = token_->poll(token_->poll_ctx) != 0;
    polled_us_ = base::Clock::system().monotonic_us();
    return is_interrupted ? Status::make_cancelled("the call was interrupted") : Status();
}

void Stopper::stop_after(uint64_t timeout_s) {
    if (timeout_s_ == 0 && timeout_s != 0) read_begin_us_ = base::Clock::system().monotonic_us();
    if (timeout_s_ == 0) timeout_s_ = timeout_s;
}

Status Stopper::check() {
    if (reason_.ok() && timeout_s_ != 0 &&
        (base::Clock::system().monotonic_us() - read_begin_us_) / 1'000'000 >= timeout_s_) {
        is_late_ = true;
        reason_ = Status::make_cancelled("the request took longer than its timeout of ", timeout_s_,
                                         " s");
    }
    if (reason_.ok() && stops_at_closing_ && session_.stops_reads())
        reason_ = Status::make_closed("the database is being closed");
    if (reason_.ok())
        reason_ = is_cancelled() ? Status::make_cancelled("the call was cancelled") : check_time();
    return reason_.ok() ? Status() : reason_;
}

}  // namespace grape::capi::shared

grape_stop* grape_set_stop(grape_stop* stop) noexcept {
    return std::exchange(grape::capi::shared::thread_token, stop);
}

void grape_request_stop(grape_stop* stop) noexcept {
    if (stop != nullptr) __atomic_store_n(&stop->requested, 1, __ATOMIC_RELAXED);
}

int32_t grape_is_stopped(void) noexcept {
    return grape::capi::shared::Stopper::is_innermost_stopped() ? 1 : 0;
}
