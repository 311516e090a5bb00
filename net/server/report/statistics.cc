#include "net/server/report/statistics.h"

#include <malloc.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>

#include "core/base/clock.h"
#include "core/rest/metrics.h"
#include "net/server/report/log.h"

namespace grape::net::server::report {

using base::cat;
using base::JsonValue;
using rest::metric_head;
using rest::metric_label;

namespace {

// A decimal number without an exponent.
std::string seconds_of(uint64_t microseconds) {
    std::string text =
        cat(microseconds / 1'000'000, '.', cat(1'000'000 + microseconds % 1'000'000).substr(1));
    text.erase(text.find_last_not_of('0') + 1);
    if (text.ends_with('.')) text.pop_back();
    return text;
}

// Returns the member, which is added as an empty object if it is missing.
JsonValue& object_at(JsonValue& object, std::string_view name) {
    if (JsonValue* found = object.find(name)) return *found;
    return object.members().emplace_back(name, JsonValue::make_object()).second;
}

template <typename Value>
std::string metric_line(std::string_view name, std::string_view type, std::string_view help,
                        const Value& value) {
    return cat(metric_head(name, type, help), name, ' ', value, '\n');
}

// Qdrant takes its metrics from jemalloc. These are the nearest figures of Linux and glibc.
std::string memory_metrics() {
    uint64_t pages = 0, resident_pages = 0, file_pages = 0;
    std::ifstream("/proc/self/statm") >> pages >> resident_pages >> file_pages;
    const auto page_bytes = static_cast<uint64_t>(::getpagesize());
    std::string out =
        metric_line("process_resident_memory_bytes", "gauge", "memory in use, with mapped files",
                    resident_pages * page_bytes) +
        metric_line("memory_resident_bytes", "gauge", "the same as process_resident_memory_bytes",
                    resident_pages * page_bytes) +
        metric_line("memory_active_bytes", "gauge", "memory in use, without mapped files",
                    (resident_pages - file_pages) * page_bytes);
#if defined(__GLIBC__) && __GLIBC_MINOR__ >= 33
    const struct mallinfo2 heap = ::mallinfo2();
    out +=
        metric_line("memory_allocated_bytes", "gauge", "memory that is allocated and not yet freed",
                    uint64_t{heap.uordblks} + heap.hblkhd) +
        metric_line("memory_retained_bytes", "gauge",
                    "freed address space that the allocator keeps", uint64_t{heap.fordblks});
#endif
    return out;
}

uint64_t entries_in(const char* directory) {
    std::error_code error;
    uint64_t count = 0;
    for (std::filesystem::directory_iterator each(directory, error), end; !error && each != end;
         each.increment(error))
        ++count;
    return count;
}

uint64_t lines_in(const char* path) {
    std::ifstream file(path);
    return static_cast<uint64_t>(std::count(std::istreambuf_iterator<char>(file), {}, '\n'));
}

}  // namespace

void Statistics::Durations::add(uint64_t duration_us, uint64_t now_wall_ms) {
    ++count;
    total_us += duration_us;
    min_us = std::min(min_us, duration_us);
    max_us = std::max(max_us, duration_us);
    last_wall_ms = now_wall_ms;
    for (size_t i = 0; i < kBoundsUs.size(); ++i) at_most[i] += duration_us <= kBoundsUs[i];
}

void Statistics::add(const Endpoint& endpoint, int status, uint64_t duration_us,
                     std::string_view collection) {
    constexpr size_t kCollectionRowsMax = 4096;
    const uint64_t now_ms = base::Clock::system().wall_ms();
    // Other routes, such as `exists`, also succeed for names that are not those of collections.
    const bool is_for_points =
        status == (endpoint.api == "grpc" ? 0 : 200) && endpoint.is_for_points();
    Key key(endpoint, status, std::string());
    const base::MutexLock lock(mutex_);
    table_[key].add(duration_us, now_ms);
    if (is_for_points) std::get<std::string>(key) = collection;
    if (is_for_points &&
        (by_collection_.size() < kCollectionRowsMax || by_collection_.contains(key))) {
        by_collection_[key].add(duration_us, now_ms);
    }
}

Statistics::Table Statistics::copy(bool per_collection) const {
    const base::MutexLock lock(mutex_);
    return per_collection ? by_collection_ : table_;
}

std::string Statistics::metrics(bool per_collection) const {
    const Table table = copy(per_collection);
    return metrics_of("rest", table) + metrics_of("grpc", table);
}

std::string Statistics::metrics_of(std::string_view api, const Table& table) {
    const std::string total = cat(api, "_responses_total");
    const std::string duration = cat(api, "_responses_duration_seconds");
    std::string totals = metric_head(total, "counter", "number of responses");
    std::string durations = metric_head(duration, "histogram", "time from request to response");
    constexpr std::string_view kSummaries[] = {"avg", "min", "max"};
    std::string summaries[std::size(kSummaries)];
    const auto summary_name = [&](size_t i) {
        return cat(api, "_responses_", kSummaries[i], "_duration_seconds");
    };
    for (size_t i = 0; i < std::size(kSummaries); ++i)
        summaries[i] = metric_head(summary_name(i), "gauge", "of all responses since the start");
    for (const auto& [key, row] : table) {
        const auto& [endpoint, status, collection] = key;
        if (endpoint.api != api) continue;
        const std::string labels =
            cat('{', endpoint.method.empty() ? "" : metric_label("method", endpoint.method) + ',',
                metric_label("endpoint", endpoint.path), ',', metric_label("status", cat(status)),
                collection.empty() ? "" : ',' + metric_label("collection", collection));
        totals += cat(total, labels, "} ", row.count, '\n');
        const uint64_t summary_us[] = {row.total_us / row.count, row.min_us, row.max_us};
        for (size_t i = 0; i < std::size(kSummaries); ++i)
            summaries[i] += cat(summary_name(i), labels, "} ", seconds_of(summary_us[i]), '\n');
        for (size_t i = 0; i < kBoundsUs.size(); ++i) {
            durations += cat(duration, "_bucket", labels, ",le=\"", seconds_of(kBoundsUs[i]),
                             "\"} ", row.at_most[i], '\n');
        }
        durations += cat(duration, "_bucket", labels, ",le=\"+Inf\"} ", row.count, '\n');
        durations += cat(duration, "_sum", labels, "} ", seconds_of(row.total_us), '\n');
        durations += cat(duration, "_count", labels, "} ", row.count, '\n');
    }
    return cat(totals, durations, summaries[0], summaries[1], summaries[2]);
}

JsonValue Statistics::telemetry() const {
    JsonValue out = JsonValue::make_object();
    for (const std::string_view api : {"rest", "grpc"}) object_at(object_at(out, api), "responses");
    for (const auto& [key, row] : copy(false)) {
        const auto& [endpoint, status, collection] = key;
        const std::string name =
            cat(endpoint.method, endpoint.method.empty() ? "" : " ", endpoint.path);
        JsonValue& responses = object_at(object_at(out, endpoint.api), "responses");
        object_at(object_at(responses, name), cat(status)).members() = {
            {"count", JsonValue::of_unsigned(row.count)},
            {"avg_duration_micros", JsonValue::of_unsigned(row.total_us / row.count)},
            {"min_duration_micros", JsonValue::of_unsigned(row.min_us)},
            {"max_duration_micros", JsonValue::of_unsigned(row.max_us)},
            {"total_duration_micros", JsonValue::of_unsigned(row.total_us)},
            {"last_responded", JsonValue::of_string(time_text(row.last_wall_ms))}};
    }
    return out;
}

std::string process_metrics(uint64_t connections) {
    rusage usage = {};
    ::getrusage(RUSAGE_SELF, &usage);
    const auto used_us =
        static_cast<uint64_t>((int64_t{usage.ru_utime.tv_sec} + usage.ru_stime.tv_sec) * 1'000'000 +
                              usage.ru_utime.tv_usec + usage.ru_stime.tv_usec);
    rlimit files = {};
    ::getrlimit(RLIMIT_NOFILE, &files);
    uint64_t maps_max = 0;
    const bool has_maps_max =
        static_cast<bool>(std::ifstream("/proc/sys/vm/max_map_count") >> maps_max);
    return memory_metrics() +
           metric_line("process_threads", "gauge", "number of threads",
                       entries_in("/proc/self/task")) +
           metric_line("process_open_fds", "gauge", "open files and sockets",
                       entries_in("/proc/self/fd")) +
           metric_line("process_max_fds", "gauge", "limit of open files and sockets",
                       uint64_t{files.rlim_cur}) +
           metric_line("process_open_mmaps", "gauge", "mapped ranges of memory",
                       lines_in("/proc/self/maps")) +
           (has_maps_max
                ? metric_line("system_max_mmaps", "gauge", "limit of mapped ranges", maps_max)
                : "") +
           metric_line("process_minor_page_faults_total", "counter", "page faults without a read",
                       int64_t{usage.ru_minflt}) +
           metric_line("process_major_page_faults_total", "counter", "page faults with a read",
                       int64_t{usage.ru_majflt}) +
           metric_line("process_cpu_seconds_total", "counter", "processor time",
                       seconds_of(used_us)) +
           metric_line("grape_connections", "gauge", "open connections", connections);
}

}  // namespace grape::net::server::report
