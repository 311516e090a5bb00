// Tests that memory_bytes_max limits the memory of a whole database. Vectors of twice that size are
// imported, indexed and searched with each placement. Requests that can never fit are refused
// without affecting others. While background work is paused, commits that do not fit are refused.
//
//   whole_database_test --points 60000 --dim 784
//
// Forks, so the parent process has no other threads.
#include <unistd.h>

#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstring>
#include <functional>
#include <memory>
#include <random>
#include <string_view>
#include <thread>

#include "core/base/cat.h"
#include "grape/grape.h"
#include "tests/support/child.h"
#include "tests/support/memory.h"
#include "tests/support/temporary_directory.h"

namespace grape::budget {
namespace {

constexpr uint64_t kBudgetBytes = 64u << 20;
constexpr uint64_t kBatch = 1000;

struct Shape {
    uint64_t points = 43'000;
    uint64_t dim = 784;
};

class Session {
  public:
    explicit Session(const Shape& shape) : shape_(shape), batch_(kBatch * shape.dim) {}
    ~Session() { static_cast<void>(grape_close(db_, nullptr)); }

    std::string open(const std::string& path, const std::string& placement);
    std::string import(uint64_t first, uint64_t count, grape_status* status = nullptr);
    std::string search_some(uint64_t points);
    // Waits until all vectors are indexed. Returns false after two minutes.
    bool wait_for_graph();
    // Reads single vectors twice, until the cache has borrowed from other parts of the budget.
    std::string fill_cache();
    std::string refuse(const std::string& json);
    std::string call(const std::string& json, std::string* reply = nullptr,
                     grape_status* status = nullptr);

  private:
    void fill(uint64_t point, float* out) const;

    const Shape shape_;
    std::vector<float> batch_;
    grape_db* db_ = nullptr;
};

// Generates clusters of ten similar vectors.
void Session::fill(uint64_t point, float* out) const {
    std::mt19937 place(static_cast<uint32_t>(point / 10)), own(static_cast<uint32_t>(point));
    for (uint64_t i = 0; i < shape_.dim; ++i) {
        out[i] = static_cast<float>(place() % 1000) / 1000 + static_cast<float>(own() % 100) / 1000;
    }
}

std::string Session::open(const std::string& path, const std::string& placement) {
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    options.memory_bytes_max = kBudgetBytes;
    grape_error error = GRAPE_ERROR_INIT;
    if (grape_open(path.c_str(), &options, &db_, &error) != GRAPE_OK) return error.message;
    return call(base::cat(R"({"create_collection": {"collection_name": "c", "vectors": {"size": )",
                          shape_.dim, R"(, "distance": "Euclid", "memory": ")", placement,
                          R"("}}})"));
}

std::string Session::call(const std::string& json, std::string* reply, grape_status* status) {
    grape_error error = GRAPE_ERROR_INIT;
    grape_buffer out = GRAPE_BUFFER_INIT;
    const grape_status done =
        grape_request(db_, GRAPE_JSON, json.data(), json.size(), nullptr, 0, &out, &error);
    if (status != nullptr) *status = done;
    if (done != GRAPE_OK) return base::cat(grape_status_name(done), ": ", error.message);
    if (reply != nullptr) reply->assign(out.data, out.size);
    grape_buffer_release(&out);
    return "";
}

std::string Session::import(uint64_t first, uint64_t count, grape_status* status) {
    std::vector<uint64_t> ids(kBatch);
    for (uint64_t at = first; at < first + count; at += kBatch) {
        for (uint64_t i = 0; i < kBatch; ++i) {
            ids[i] = at + i;
            fill(at + i, &batch_[i * shape_.dim]);
        }
        grape_error error = GRAPE_ERROR_INIT;
        const grape_status done = grape_upsert(db_, "c", ids.data(), batch_.data(), kBatch,
                                               static_cast<uint32_t>(shape_.dim), nullptr, &error);
        if (status != nullptr) *status = done;
        if (done != GRAPE_OK) return base::cat(grape_status_name(done), ": ", error.message);
    }
    return "";
}

std::string Session::search_some(uint64_t points) {
    std::vector<float> query(shape_.dim);
    int searches = 0, first = 0;
    for (uint64_t point = 0; point < points; point += points / 50 + 1) {
        fill(point, query.data());
        grape_error error = GRAPE_ERROR_INIT;
        uint64_t found[10] = {};
        size_t hits = 0;
        if (grape_search(db_, "c", query.data(), static_cast<uint32_t>(shape_.dim), 10, nullptr,
                         found, nullptr, nullptr, &hits, &error) != GRAPE_OK) {
            return base::cat("search: ", error.message);
        }
        if (hits != 10) return base::cat("search: ", hits, " hits");
        ++searches;
        if (found[0] == point) ++first;
    }
    // A graph search may miss some points, especially among vectors without structure.
    if (first * 10 >= searches * 9) return "";
    return base::cat("only ", first, " of ", searches, " points are first for their own vector");
}

// The test runner's time limit ends a build that never finishes.
bool Session::wait_for_graph() {
    while (true) {
        std::string reply;
        if (!call(R"({"get_collection": {"collection_name": "c"}})", &reply).empty()) return false;
        if (reply.find(R"("status":"green")") != std::string::npos) return true;
        ::usleep(200'000);
    }
}

std::string Session::fill_cache() {
    std::string reply, failed = call(R"({"optimize": {}})");
    for (uint64_t i = 0; failed.empty() && i < shape_.points / 2; ++i) {
        failed = call(
            base::cat(R"({"get_points": {"collection_name": "c", "with_vector": true, "ids": [)",
                      i / 2 * 4, "]}}"));
    }
    if (failed.empty()) failed = call(R"({"database_info": {}})", &reply);
    if (!failed.empty()) return failed;
    constexpr std::string_view kKey = R"("cache":{"bytes":)";
    const uint64_t bytes = std::stoull(reply.substr(reply.find(kKey) + kKey.size()));
    return bytes > kBudgetBytes / 3 ? "" : base::cat("the cache has only ", bytes, " bytes");
}

std::string Session::refuse(const std::string& json) {
    grape_status status = GRAPE_OK;
    const std::string message = call(json, nullptr, &status);
    if (status != GRAPE_E_NOMEM) return base::cat("not refused for want of memory: ", message);
    if (message.find("memory_bytes_max") == std::string::npos) return "no limit named: " + message;
    return "";
}

int fail(const std::string& why) {
    std::printf("%s\n", why.c_str());
    std::fflush(stdout);
    return 1;
}

int stays_within(const Shape& shape, const std::string& placement) {
    test::TemporaryDirectory directory;
    Session session(shape);
    std::string failed = session.open(directory.path() + "/database", placement);
    const bool cold = placement == "cold";
    const auto begin = std::chrono::steady_clock::now();
    test::MemoryWatch memory(cold ? "VmRSS:" : "RssAnon:");
    if (failed.empty()) failed = session.import(0, shape.points);
    const std::chrono::duration<double> took = std::chrono::steady_clock::now() - begin;
    if (failed.empty()) failed = session.search_some(shape.points);
    // With cold placement, a graph that does not fit into memory is not built.
    if (failed.empty() && !cold && !session.wait_for_graph()) failed = "no graph";
    if (failed.empty()) failed = session.search_some(shape.points);
    if (failed.empty() && cold) failed = session.fill_cache();
    if (failed.empty() && cold) failed = session.import(shape.points, shape.points / 2);
    // malloc() does not give this thread the memory that the first build has freed.
    if (failed.empty() && cold) {
        std::thread([&] { failed = session.call(R"({"optimize": {}})"); }).join();
    }
    const uint64_t gained = memory.stop();
    std::printf("%s: imported in %.1f s, %.1f MiB above the empty database\n", placement.c_str(),
                took.count(), static_cast<double>(gained) / (1 << 20));
    std::fflush(stdout);
    if (!failed.empty()) return fail(placement + ": " + failed);
    return gained <= kBudgetBytes + kBudgetBytes / 10 ? 0 : fail(placement + ": over the budget");
}

int refuses_what_never_fits(const Shape& shape) {
    test::TemporaryDirectory directory;
    Session session(shape);
    std::string failed = session.open(directory.path() + "/database", "cached");
    if (failed.empty()) failed = session.import(0, 20 * kBatch);
    test::MemoryWatch memory;
    if (failed.empty()) {
        failed = session.refuse(R"({"scroll_points": {"collection_name": "c", "limit": 20000,
                                    "with_vector": true}})");
    }
    std::string upsert = R"({"upsert_points": {"collection_name": "c", "points": [)";
    for (uint64_t i = 0; i < 1'000'000; ++i) upsert += R"({"id": 1},)";
    if (failed.empty()) failed = session.refuse(upsert + R"({"id": 1}]}})");
    // Other requests still work.
    if (failed.empty()) failed = session.search_some(20 * kBatch);
    if (failed.empty()) failed = session.import(0, kBatch);
    const uint64_t gained = memory.stop();
    if (!failed.empty()) return fail(failed);
    const uint64_t text = upsert.size();
    return gained <= kBudgetBytes + text ? 0 : fail("refused, but the memory was taken");
}

int refuses_commits_in_a_pause(const Shape& shape) {
    test::TemporaryDirectory directory;
    Session session(shape);
    std::string failed = session.open(directory.path() + "/database", "cached");
    if (failed.empty()) failed = session.call(R"({"pause_background": {}})");
    if (!failed.empty()) return fail(failed);
    grape_status status = GRAPE_OK;
    failed = session.import(0, shape.points, &status);
    if (status != GRAPE_E_NOMEM) return fail("taken in a pause: " + failed);
    if (failed.find("paused") == std::string::npos) return fail("the pause is not named");
    failed = session.call(R"({"resume_background": {}})");
    if (failed.empty()) failed = session.import(0, shape.points);
    if (failed.empty()) failed = session.search_some(shape.points);
    return failed.empty() ? 0 : fail(failed);
}

bool in_child(const std::function<int()>& work) {
    test::Child child([&](const test::Progress&) { return work(); });
    return child.wait();
}

bool read_shape(int count, char** values, Shape* shape) {
    for (int i = 1; i < count; i += 2) {
        const std::string_view name = values[i];
        uint64_t* const out = name == "--points" ? &shape->points
                              : name == "--dim"  ? &shape->dim
                                                 : nullptr;
        if (out == nullptr || i + 1 == count) return false;
        const char* const end = values[i + 1] + std::strlen(values[i + 1]);
        const auto read = std::from_chars(values[i + 1], end, *out);
        if (read.ec != std::errc() || read.ptr != end) return false;
    }
    return true;
}

int run(int count, char** values) {
    Shape shape;
    if (!read_shape(count, values, &shape)) {
        std::printf("usage: %s [--points N] [--dim N]\n", values[0]);
        return 2;
    }
    int passed = 0, failed = 0;
    const auto note = [&](bool fine) { ++(fine ? passed : failed); };
    for (const char* placement : {"cached", "cold", "pinned"}) {
        note(in_child([&] { return stays_within(shape, placement); }));
    }
    note(in_child([&] { return refuses_what_never_fits(shape); }));
    note(in_child([&] { return refuses_commits_in_a_pause(shape); }));
    std::printf("%d passed, %d failed, 0 skipped\n", passed, failed);
    return failed == 0 ? 0 : 1;
}

}  // namespace
}  // namespace grape::budget

int main(int count, char** values) {
    return grape::budget::run(count, values);
}
