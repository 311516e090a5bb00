#include "net/cluster/gateway/janitor.h"

#include "core/base/nomem.h"
#include "net/cluster/gateway/region_writes.h"
#include "net/cluster/repair/clean_up.h"

namespace grape::net::cluster::gateway {

using base::Status;

namespace {

constexpr uint64_t kPauseMs = 500, kLastTimeoutMs = 1000;

class HostSteps final : public repair::TaskSteps {
  public:
    HostSteps(host::Host& host, uint64_t timeout_ms) : host_(host), timeout_ms_(timeout_ms) {}

    std::shared_ptr<const View> view() override { return host_.view(); }
    repair::OwnTasks& own_tasks() override { return host_.own_tasks(); }
    Status change_catalogue(const Command& command) override {
        return host_.change_catalogue(command, timeout_ms_).status;
    }
    Status delete_extra_copies(const std::string& collection, const Ids& ids) override {
        GRAPE_ASSIGN(const uint64_t count, gateway::delete_extra_copies(host_, collection, ids));
        if (count == 0) return {};
        base::log(host_.options().logger, base::LogLevel::info,
                  base::cat(count, " points of '", collection,
                            "' were in two regions after a failed upsert; one copy is left"));
        return {};
    }

  private:
    host::Host& host_;
    const uint64_t timeout_ms_;
};

}  // namespace

// A restore can take hours, so a short pause of its node must not end it.
Status Janitor::start() {
    return thread_.start("grape-janitor", [this] {
        HostSteps steps(host_, kUnavailableMs);
        const uint64_t silence_ms = host_.options().node.balance.repair_after_ms;
        repair::RepairTimes times;
        std::string last_failure;
        while (closing_.wait(kPauseMs)) {
            const Status done =
                base::catch_nomem([&] { return repair::clean_up(steps, times, silence_ms); });
            if (!done.ok() && done.message() != last_failure && host_.check_running().ok()) {
                base::log(host_.options().logger, base::LogLevel::warning,
                          "cannot clean up after a request yet: " + done.message());
            }
            last_failure = done.message();
        }
    });
}

Status Janitor::stop() {
    closing_.close();
    HostSteps steps(host_, kLastTimeoutMs);
    if (thread_.running()) static_cast<void>(repair::end_idle_tasks(steps));  // or another node
    Status stopped = host_.stop();  // ends the calls of the thread
    if (thread_.running()) thread_.join();
    return stopped;
}

}  // namespace grape::net::cluster::gateway
