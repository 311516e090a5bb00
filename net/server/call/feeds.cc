#include "net/server/call/feeds.h"

#include <utility>

namespace grape::net::server::call {

namespace {

constexpr size_t kFeedsMax = 1024;
constexpr std::chrono::milliseconds kFeedPause{20};

}  // namespace

base::Status Feeds::add(Step step) {
    const base::MutexLock lock(mutex_);
    if (is_closed_) return base::Status::make_closed("the server is stopping");
    if (added_.size() + taken_ >= kFeedsMax)
        return base::Status::make_busy("too many streams of changes (maximum ", kFeedsMax, ")");
    if (!thread_.running()) GRAPE_TRY(thread_.start("grape-feeds", [this] { work(); }));
    added_.push_back(std::move(step));
    if (taken_ == 0) changed_.notify_one();
    return {};
}

void Feeds::close() {
    {
        const base::MutexLock lock(mutex_);
        is_closed_ = true;
        changed_.notify_one();
    }
    if (thread_.running()) thread_.join();
}

void Feeds::work() {
    std::list<Step> steps;
    for (bool is_closing = false; !is_closing;) {
        {
            const base::MutexLock lock(mutex_);
            taken_ = steps.size();
            if (!steps.empty() && !is_closed_) changed_.wait_for(mutex_, kFeedPause);
            while (steps.empty() && added_.empty() && !is_closed_) changed_.wait(mutex_);
            steps.splice(steps.end(), added_);
            taken_ = steps.size();
            is_closing = is_closed_;
        }
        steps.remove_if([is_closing](const Step& step) { return !step(is_closing); });
    }
}

}  // namespace grape::net::server::call
