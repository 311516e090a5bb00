#include "net/server/call/shares.h"

namespace grape::net::server::call {

namespace {

// A quarter of the waiting requests and running streams in workers.cc, and of the limit in
// feeds.cc.
constexpr uint64_t kClientRequestsMax = 1024, kClientStreamsMax = 4, kClientFeedsMax = 256;
constexpr uint64_t kClientProviderWaitsMax = 256;  // of Workers::provider_waits_max

std::string client_of(const access::Rights& rights, std::string_view key) {
    // The condition is checked later, so the token may be revoked and must not use the share of its
    // successor. The signature is left out because it has several valid spellings.
    if (rights.condition) return std::string(key.substr(0, key.rfind('.')));
    std::string client =
        base::cat(rights.kind, '\0', rights.subject, '\0', static_cast<int>(rights.everywhere));
    for (const auto& [name, level] : rights.collections) {
        client += base::cat('\0', name, '\0', static_cast<int>(level));
    }
    return client;
}

std::shared_ptr<Share> make_share(uint64_t buffered_bytes_max) {
    auto share = std::make_shared<Share>();
    share->received.set_bytes_max(buffered_bytes_max / 2);  // the largest body always fits
    share->exchanges_max = kClientRequestsMax;
    share->streams.set_bytes_max(kClientStreamsMax);
    share->feeds.set_bytes_max(kClientFeedsMax);
    share->provider_waits.set_bytes_max(kClientProviderWaitsMax);
    return share;
}

}  // namespace

std::shared_ptr<Share> Shares::of(const access::Rights& rights, std::string_view key) {
    const bool is_unlimited = rights.everywhere == access::Level::manage;
    if (is_unlimited && rights.kind != "jwt") return unlimited_;
    const std::string client = client_of(rights, key);
    const base::MutexLock lock(mutex_);
    if (by_client_.size() >= clean_at_size_) {
        std::erase_if(by_client_, [](const auto& each) { return each.second.use_count() <= 1; });
        clean_at_size_ = 2 * by_client_.size() + 64;
    }
    std::shared_ptr<Share>& share = by_client_[client];
    if (share == nullptr)
        share = is_unlimited ? std::make_shared<Share>() : make_share(buffered_bytes_max_);
    return share;
}

}  // namespace grape::net::server::call
