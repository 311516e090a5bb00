#include "net/cluster/gateway/context.h"

#include <thread>

#include "core/base/checksum.h"

namespace grape::net::cluster::gateway {

using base::Result;
using base::Status;

Result<std::shared_ptr<const Catalogue>> Context::catalogue(bool is_current) const {
    if (is_current && consistency.read != Level::eventual)
        return host.latest_catalogue(kUnavailableMs);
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
    constexpr uint64_t kPauseMs = 50;
    if (++split_waits * kPauseMs > timeout_ms(false))
        return Status::make_busy("a shard is being split; try again");
    if (split_waits != 1) std::this_thread::sleep_for(std::chrono::milliseconds(kPauseMs));
    return host.latest_catalogue(kUnavailableMs).status();
}

Result<raft::Data> Context::encode(const request::Request& part) const {
    raft::Data bytes = host::encode_request(part, host.view()->catalogue->format);
    if (bytes == nullptr) return needs_upgrade();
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
