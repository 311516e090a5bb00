#include "net/server/call/revocations.h"

#include <utility>

#include "core/base/clock.h"
#include "core/base/nomem.h"

namespace grape::net::server::call {

using base::Code;
using base::Status;

namespace {

constexpr uint64_t kConditionIntervalUs = 1'000'000;
constexpr uint64_t kConditionTimeoutS = 5;  // all other tokens wait meanwhile
constexpr std::chrono::milliseconds kRoundPause{250};

}  // namespace

Status judge_condition(const base::Result<reply::Reply>& count, http::Buffers& share) {
    const Code code = count.status().code();
    // These errors say that the claim cannot match, for example because its collection is missing.
    if (!count.ok() && code != Code::not_found && code != Code::invalid && code != Code::limit)
        return Status::make_busy("value_exists: cannot be checked now: ", count.status().message());
    const bool is_revoked = !count.ok() || std::get<reply::CountReply>(count->body).count == 0;
    share.is_revoked = is_revoked;
    return is_revoked ? Status::make_invalid("Invalid JWT, stateful validation failed") : Status();
}

Status Revocations::watch(const std::shared_ptr<http::Exchange>& exchange,
                          const request::Request& condition) {
    const base::MutexLock lock(mutex_);
    if (is_closed_) return {};
    if (!thread_.running()) {
        GRAPE_TRY(thread_.start("grape-tokens", [this] {
            while (wait()) {
                static_cast<void>(base::catch_nomem([this] {
                    for (auto& [share, token] : take_due()) check(*share, token);
                    return Status();
                }));
            }
        }));
    }
    if (tokens_.empty()) changed_.notify_one();
    auto found = tokens_.find(exchange->share());
    if (found == tokens_.end()) {
        const uint64_t due_us = base::Clock::system().monotonic_us() + kConditionIntervalUs;
        found = tokens_.emplace(exchange->share(), Token{condition, due_us}).first;
    }
    auto& exchanges = found->second.exchanges;
    if (exchanges.size() == exchanges.capacity())
        std::erase_if(exchanges, [](const auto& each) { return each.expired(); });
    exchanges.push_back(exchange);
    if (!exchange->share()->is_revoked) return {};
    has_urgent_ = found->second.is_urgent = true;
    changed_.notify_one();
    return {};
}

void Revocations::close() {
    {
        const base::MutexLock lock(mutex_);
        is_closed_ = true;
        changed_.notify_one();
    }
    if (thread_.running()) thread_.join();
}

bool Revocations::wait() {
    const base::MutexLock lock(mutex_);
    while (tokens_.empty() && !is_closed_) changed_.wait(mutex_);
    if (!has_urgent_ && !is_closed_) changed_.wait_for(mutex_, kRoundPause);
    has_urgent_ = false;
    return !is_closed_;
}

Revocations::Tokens Revocations::take_due() {
    const uint64_t now_us = base::Clock::system().monotonic_us();
    const base::MutexLock lock(mutex_);
    Tokens due;
    for (auto& [share, token] : tokens_) {
        std::erase_if(token.exchanges, [](const auto& each) { return each.expired(); });
        const bool is_time = now_us >= token.due_us;
        if (is_time) token.due_us = now_us + kConditionIntervalUs;
        if ((std::exchange(token.is_urgent, false) || is_time) && !token.exchanges.empty())
            due.emplace(share, token).first->second.is_urgent = !is_time;
    }
    std::erase_if(tokens_, [](const auto& each) { return each.second.exchanges.empty(); });
    return due;
}

// Only the requests from before the check are ended, because the token may become valid again.
void Revocations::check(http::Buffers& share, Token& token) const {
    token.condition.server_timeout_s = kConditionTimeoutS;
    const Status verdict = judge_condition(execute_(token.condition), share);
    if (verdict.code() != Code::invalid) return;
    for (const std::weak_ptr<http::Exchange>& each : token.exchanges) {
        const std::shared_ptr<http::Exchange> exchange = each.lock();
        if (exchange == nullptr) continue;
        exchange->refuse_body(Status::make_key(verdict.message()));
        if (!token.is_urgent) exchange->abort_if_stalled();
    }
}

}  // namespace grape::net::server::call
