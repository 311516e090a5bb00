// Four processes read and write one directory with GRAPE_OPEN_SHARED. The test kills one of them
// again and again with SIGKILL; half of the kills hit the owner of the database. It checks that
//
//   - no acknowledged write is lost and none is applied twice,
//   - each process reads its own writes, and none gets an error,
//   - every call returns within two seconds.
//
// Each write inserts one new point, some of them in a transaction. So a write that was applied
// twice makes the number of commits larger than the number of points.
//
//   shared_kill_test [--kills N] [--seed N]
#include <algorithm>
#include <charconv>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <cstring>
#include <memory>
#include <random>
#include <string>
#include <thread>
#include <vector>

#include "capi/include/grape/grape.h"
#include "core/base/cat.h"
#include "core/base/json.h"
#include "storage/directory/directory_lock.h"
#include "tests/support/child.h"
#include "tests/support/temporary_directory.h"

namespace grape::test {
namespace {

constexpr uint64_t kProcesses = 4;
constexpr uint64_t kCallMsMax = 2000;

bool fail(const char* what, const grape_error& error) {
    std::printf("%s: %s: %s\n", what, grape_status_name(error.status), error.message);
    std::fflush(stdout);
    return false;
}

grape_db* open(const std::string& path, uint64_t flags) {
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    options.flags = flags;
    grape_error error = GRAPE_ERROR_INIT;
    grape_db* db = nullptr;
    if (grape_open(path.c_str(), &options, &db, &error) != GRAPE_OK) fail("open", error);
    return db;
}

uint64_t now_ms() {
    const auto now = std::chrono::steady_clock::now().time_since_epoch();
    return static_cast<uint64_t>(
        std::chrono::duration_cast<std::chrono::milliseconds>(now).count());
}

// The point ids of one process: process number + kProcesses * number of the write.
uint64_t id_of(uint64_t process, uint64_t write) {
    return process + kProcesses * write;
}

// Runs a JSON request. Returns the member of the result if there is one.
grape_status ask(grape_db* db, const std::string& json, const char* member, uint64_t* found,
                 grape_error* error) {
    grape_buffer reply = GRAPE_BUFFER_INIT;
    const grape_status status =
        grape_request(db, GRAPE_JSON, json.data(), json.size(), nullptr, 0, &reply, error);
    if (status == GRAPE_OK && found != nullptr) {
        const base::Result<base::JsonValue> parsed = base::parse_json({reply.data, reply.size});
        *found = parsed->find("result")->find(member)->as_unsigned();
    }
    grape_buffer_release(&reply);
    return status;
}

// Inserts a point in a transaction. If the owner ends before the commit, runs all of it again.
grape_status insert_in_transaction(grape_db* db, uint64_t id, const std::string& payload,
                                   grape_error* error) {
    grape_status status = GRAPE_E_RETRY;
    while (status == GRAPE_E_RETRY) {
        uint64_t number = 0;
        status = ask(db, R"({"begin_transaction": {}})", "transaction", &number, error);
        const std::string inside = base::cat(R"(, "transaction": )", number, "}");
        if (status == GRAPE_OK) {
            status = ask(db,
                         base::cat(R"({"upsert_points": {"collection_name": "points", "points": )",
                                   R"([{"id": )", id, R"(, "vector": [1, 2], "payload": )", payload,
                                   "}]}", inside),
                         nullptr, nullptr, error);
        }
        if (status == GRAPE_OK) {
            status = ask(db, R"({"commit_transaction": {})" + inside, nullptr, nullptr, error);
        }
    }
    return status;
}

// Writes and reads until it is killed. Reports the duration of the slowest call since the last
// report, after each acknowledged write.
int work(const std::string& path, uint64_t process, uint64_t write, const Progress& progress) {
    uint64_t begin = now_ms();
    grape_db* const db = open(path, GRAPE_OPEN_SHARED);
    if (db == nullptr) return 1;
    grape_error error = GRAPE_ERROR_INIT;
    uint64_t slowest = now_ms() - begin;
    const auto measure = [&] {
        const uint64_t end = now_ms();
        slowest = std::max(slowest, end - begin);
        begin = end;
    };
    for (;; ++write) {
        begin = now_ms();
        const uint64_t id = id_of(process, write);
        const float vector[2] = {1, static_cast<float>(id)};
        const std::string text = base::cat(R"({"id":)", id, "}");
        const char* const payload = text.c_str();
        const grape_status written =
            write % 4 == 0 ? insert_in_transaction(db, id, text, &error)
                           : grape_upsert(db, "points", &id, vector, 1, 2, &payload, &error);
        if (written != GRAPE_OK) return fail("write", error) ? 0 : 1;
        measure();
        if (!progress.tell(slowest)) return 1;
        slowest = 0;
        grape_buffer found = GRAPE_BUFFER_INIT;
        if (grape_get(db, "points", id, &found, &error) != GRAPE_OK) {
            return fail("get", error) ? 0 : 1;
        }
        measure();
        if (text != found.data) return 1;
        grape_buffer_release(&found);
    }
}

class KillTest {
  public:
    KillTest(uint64_t seed, uint64_t kills) : random_(seed), kills_(kills) {}

    bool run() {
        Child setup([&](const Progress&) {
            grape_db* const db = open(path_, 0);
            const bool created =
                grape_create_collection(db, "points", 2, GRAPE_DOT, 0, nullptr) == GRAPE_OK;
            return created && grape_close(db, nullptr) == GRAPE_OK ? 0 : 1;
        });
        if (!setup.wait()) return false;
        for (uint64_t i = 0; i < kProcesses; ++i) start(i);
        for (uint64_t i = 0; i < kills_; ++i) {
            std::this_thread::sleep_for(std::chrono::milliseconds(random_() % 120));
            const uint64_t process = choose();
            if (!end(process)) return false;
            start(process);
        }
        for (uint64_t i = 0; i < kProcesses; ++i) {
            if (!end(i)) return false;
        }
        return check();
    }

    void print() const {
        uint64_t acknowledged = 0;
        for (const Worker& worker : workers_) acknowledged += worker.acknowledged.size();
        std::printf(
            "%llu kills, %llu of them of the owner; %llu acknowledged writes, slowest call "
            "%llu ms\n",
            static_cast<unsigned long long>(kills_),
            static_cast<unsigned long long>(owners_killed_),
            static_cast<unsigned long long>(acknowledged),
            static_cast<unsigned long long>(slowest_ms_));
    }

  private:
    struct Worker {
        std::unique_ptr<Child> child;
        int process = 0;
        uint64_t next = 0;  // number of the next write
        std::vector<uint64_t> acknowledged;
    };

    void start(uint64_t number) {
        Worker& worker = workers_[number];
        const uint64_t first = worker.next;
        worker.child = std::make_unique<Child>([&, first](const Progress& progress) {
            progress.tell(static_cast<uint64_t>(::getpid()));
            return work(path_, number, first, progress);
        });
        uint64_t process = 0;
        worker.child->next(&process);
        worker.process = static_cast<int>(process);
    }

    // Chooses the owner of the database half of the time.
    uint64_t choose() {
        const uint64_t any = random_() % kProcesses;
        if (random_() % 2 == 0) return any;
        const auto holder = storage::directory::find_lock_holder(path_);
        if (!holder.ok() || !holder->has_value()) return any;
        for (uint64_t i = 0; i < kProcesses; ++i) {
            if (workers_[i].process != (*holder)->process) continue;
            ++owners_killed_;
            return i;
        }
        return any;
    }

    // Kills the process and reads what it has reported. Returns false if it had failed.
    bool end(uint64_t number) {
        Worker& worker = workers_[number];
        worker.child->kill();
        const bool fine = worker.child->wait() && worker.child->killed();
        uint64_t took_ms = 0;
        while (worker.child->next(&took_ms)) {
            slowest_ms_ = std::max(slowest_ms_, took_ms);
            worker.acknowledged.push_back(worker.next++);
        }
        ++worker.next;  // this write was perhaps applied, but not acknowledged
        return fine;
    }

    bool check() {
        grape_db* const db = open(path_, 0);
        if (db == nullptr) return false;
        uint64_t lost = 0;
        for (uint64_t i = 0; i < kProcesses; ++i) {
            for (const uint64_t write : workers_[i].acknowledged) {
                grape_buffer found = GRAPE_BUFFER_INIT;
                const grape_status status =
                    grape_get(db, "points", id_of(i, write), &found, nullptr);
                if (status != GRAPE_OK) ++lost;
                grape_buffer_release(&found);
            }
        }
        uint64_t points = 0;
        if (grape_count(db, "points", nullptr, &points, nullptr) != GRAPE_OK) return false;
        uint64_t commits = 0;
        if (ask(db, R"({"database_info": {}})", "last_commit", &commits, nullptr) != GRAPE_OK) {
            return false;
        }
        --commits;  // the first one created the collection
        grape_close(db, nullptr);
        std::printf("%llu points in %llu commits, %llu acknowledged writes lost\n",
                    static_cast<unsigned long long>(points),
                    static_cast<unsigned long long>(commits),
                    static_cast<unsigned long long>(lost));
        return lost == 0 && commits == points && slowest_ms_ <= kCallMsMax;
    }

    TemporaryDirectory directory_;
    const std::string path_ = directory_.path() + "/db";
    std::mt19937_64 random_;
    const uint64_t kills_;
    Worker workers_[kProcesses];
    uint64_t owners_killed_ = 0, slowest_ms_ = 0;
};

bool read_number(const char* text, uint64_t* out) {
    const char* const end = text + std::strlen(text);
    const auto read = std::from_chars(text, end, *out);
    return read.ec == std::errc() && read.ptr == end;
}

int run(int count, char** values) {
    uint64_t seed = std::random_device()();
    uint64_t kills = 20;
    for (int i = 1; i < count; i += 2) {
        const std::string_view name = values[i];
        uint64_t* const out = name == "--kills" ? &kills : name == "--seed" ? &seed : nullptr;
        if (out == nullptr || i + 1 == count || !read_number(values[i + 1], out)) {
            std::printf("usage: %s [--kills N] [--seed N]\n", values[0]);
            return 2;
        }
    }
    std::printf("seed %llu\n", static_cast<unsigned long long>(seed));
    std::fflush(stdout);
    KillTest test(seed, kills);
    const bool passed = test.run();
    test.print();
    std::printf("%d passed, %d failed, 0 skipped\n", passed ? 1 : 0, passed ? 0 : 1);
    return passed ? 0 : 1;
}

}  // namespace
}  // namespace grape::test

int main(int count, char** values) {
    return grape::test::run(count, values);
}
