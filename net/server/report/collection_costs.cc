#include "net/server/report/collection_costs.h"

#include <algorithm>
#include <ctime>

#include "core/rest/metrics.h"

namespace grape::net::server::report {

uint64_t thread_cpu_us() {
    timespec now = {};
    ::clock_gettime(CLOCK_THREAD_CPUTIME_ID, &now);
    return static_cast<uint64_t>(int64_t{now.tv_sec} * 1'000'000 + now.tv_nsec / 1000);
}

// Descends into a request or a reply.
template <typename Part>
void CollectionCosts::add_sizes(const Part& part, Costs& costs) {
    if constexpr (std::is_same_v<Part, request::VectorData>) {
        costs[vector_write] += sizeof(float) * part.dim * std::max(part.vectors, 1u);
    } else if constexpr (std::is_same_v<Part, request::SparseData>) {
        costs[vector_write] += 2 * sizeof(float) * part.values.size();
    } else if constexpr (std::is_same_v<Part, request::PointInput>) {
        costs[payload_write] += part.payload.size();
        for (const request::NamedVector& each : part.vectors) add_sizes(each.data, costs);
    } else if constexpr (std::is_same_v<Part, reply::ReplyPoint>) {
        costs[payload_read] += part.payload ? part.payload->size() : 0;
        if (!part.vectors) return;
        for (const reply::ReplyVector& each : *part.vectors)
            costs[vector_read] += sizeof(float) * (each.values.size() + each.indices.size());
    } else if constexpr (requires { part.index(); }) {
        std::visit([&costs](const auto& each) { add_sizes(each, costs); }, part);
    } else if constexpr (requires { part.capacity(); }) {
        for (const auto& each : part) add_sizes(each, costs);
    } else if constexpr (requires { part.payload.members(); }) {
        costs[payload_write] += payload::encode_payload_value(part.payload).size();
    } else if constexpr (requires { part.point; }) {
        add_sizes(part.point, costs);
    } else if constexpr (requires { part.points; }) {
        add_sizes(part.points, costs);
    } else if constexpr (requires { part.operations; }) {
        add_sizes(part.operations, costs);
    } else if constexpr (requires { part.results; }) {
        add_sizes(part.results, costs);
    } else if constexpr (requires { part.groups; }) {
        add_sizes(part.groups, costs);
    }
}

void CollectionCosts::add(const std::string& collection, const request::RequestBody& request,
                          const reply::ReplyBody& reply, uint64_t cpu_us) {
    constexpr size_t kCollectionsMax = 1000;
    Costs costs = {cpu_us};
    add_sizes(request, costs);
    add_sizes(reply, costs);
    const base::MutexLock lock(mutex_);
    if (std::holds_alternative<request::DeleteCollection>(request)) {
        collections_.erase(collection);
    } else if (collections_.size() < kCollectionsMax || collections_.contains(collection)) {
        Costs& sum = collections_[collection];
        std::ranges::transform(sum, costs, sum.begin(), std::plus());
    }
}

std::string CollectionCosts::metrics() const {
    constexpr std::pair<std::string_view, std::string_view> kMetrics[count] = {
        {"cpu", "microseconds of processor time in the threads of requests"},
        {"payload_io_read", "bytes of payloads in replies"},
        {"payload_io_write", "bytes of payloads in writes"},
        {"vector_io_read", "bytes of vectors in replies"},
        {"vector_io_write", "bytes of vectors in writes"}};
    const base::MutexLock lock(mutex_);
    std::string out;
    for (size_t cost = 0; cost < count && !collections_.empty(); ++cost) {
        const std::string name = base::cat("collection_hardware_metric_", kMetrics[cost].first);
        out += rest::metric_head(name, "counter", kMetrics[cost].second);
        for (const auto& [collection, costs] : collections_) {
            out +=
                base::cat(name, '{', rest::metric_label("id", collection), "} ", costs[cost], '\n');
        }
    }
    return out;
}

}  // namespace grape::net::server::report
