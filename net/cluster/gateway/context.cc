#include "net/cluster/gateway/context.h"

#include <algorithm>
#include <thread>

#include "core/base/checksum.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

std::vector<Outcome> Context::run(std::vector<Call> calls) const {
    const bool is_current = consistency.arrival != 0 && host.is_current(consistency.arrival);
    if (!confirmation && (is_current || consistency.read == Level::eventual))
        confirmation = {0, {}, host.view()->catalogue->index};
    if (!confirmation) {
        std::vector<Outcome> outcomes = host.run_and_confirm(
            std::move(calls), std::min(timeout_ms(false), kUnavailableMs), consistency.client);
        confirmation = std::move(outcomes.back());
        outcomes.pop_back();
        return outcomes;
    }
    if (calls.empty() || !confirmation->status.ok()) return {calls.size(), *confirmation};
    return host.run(std::move(calls), consistency.client);
}

Status Context::confirm_catalogue() const {
    if (!confirmation) run({});
    return confirmation->status;
}

Result<std::shared_ptr<const Catalogue>> Context::catalogue() const {
    GRAPE_TRY(confirm_catalogue());
    return host.view()->catalogue;
}

// A shard ends a slow read by itself, and its error says more.
uint64_t Context::timeout_ms(bool is_read) const {
    constexpr uint64_t kDayS = 24 * 3600;
    const uint64_t seconds = request.server_timeout_s != 0 ? request.server_timeout_s : kDayS;
    if (is_read) return std::min(seconds, kDayS) * 1000 + 1000;
    return request.timeout_s != 0 ? std::min(request.timeout_s, kDayS) * 1000 : kUnavailableMs;
}

Status Context::change_catalogue(const Command& command) const {
    return host.change_catalogue(command, timeout_ms(false)).status;
}

Status Context::change_catalogue_once(const Command& command) const {
    if (idempotency_key.empty()) return change_catalogue(command);
    return change_catalogue(
        KeyedCommand{base::checksum(idempotency_key), *encode_command(command)});
}

Status Context::wait_for_split() const {
    constexpr uint64_t kPauseMsMin = 5, kPauseMsMax = 50;
    const bool is_first = split_since_ms == 0;
    if (is_first) split_since_ms = link::monotonic_ms();
    const uint64_t waited_ms = link::monotonic_ms() - split_since_ms;
    if (waited_ms > timeout_ms(false))
        return Status::make_busy("a shard is being split; try again");
    if (!is_first) {
        std::this_thread::sleep_for(
            std::chrono::milliseconds(std::clamp(waited_ms / 8, kPauseMsMin, kPauseMsMax)));
    }
    return host.latest_catalogue(kUnavailableMs).status();
}

Result<raft::Data> encode_for_shard(const request::Request& part, uint64_t format) {
    raft::Data bytes = host::encode_request(part, format);
    if (bytes->size() <= host::kCommandBytesMax) return bytes;
    return Status::make_limit("the request is too large for a cluster (maximum ",
                              host::kCommandBytesMax, " bytes for each shard)");
}

Result<Scratch> open_scratch() {
    engine::OpenOptions options;
    options.background = false;
    return engine::Database::open(options);
}

Status cross_shard_error(std::string_view what) {
    return Status::make_cross_shard(what, " must stay within one shard");
}

}  // namespace grape::net::cluster::gateway
