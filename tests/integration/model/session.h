// Session: runs operations against an open database and against the model (World), and compares
// every reply. Not thread-safe, but several sessions may share a database.
#pragma once

#include <atomic>
#include <functional>
#include <string>

#include "core/base/mutex.h"
#include "core/engine/database.h"
#include "tests/integration/model/compare_search.h"
#include "tests/integration/model/generator.h"

namespace grape::model {

// The system clock plus the days that have passed in the model.
class DayClock final : public base::Clock {
  public:
    uint64_t wall_ms() const override {
        constexpr uint64_t kDayAndHourMs = 25ull * 3600 * 1000;
        return base::Clock::system().wall_ms() + days_ * kDayAndHourMs;
    }
    uint64_t monotonic_us() const override { return base::Clock::system().monotonic_us(); }
    void set_days(uint64_t days) { days_ = days; }

  private:
    std::atomic<uint64_t> days_{0};
};

class Session {
  public:
    Session(World& world, uint64_t seed, std::string names)
        : world_(world), seed_(seed), names_(std::move(names)) {}

    // Opens the database; an empty path means in memory. `variant` selects the size limits and
    // whether background work runs.
    Mismatch open(const std::string& path, uint64_t variant, const std::string& key = "");
    // The session replaces the clock and the logger of the options.
    Mismatch open(engine::OpenOptions options);
    // Shares the database of another session. Each session has its own model and collection names,
    // and their commits interleave.
    void join(const Session& opened);
    // Runs operation `number` and compares the reply with the model's.
    Mismatch step(uint64_t number, Kind* kind);
    // Compares all points, collections and aliases with the model, and runs verify.
    Mismatch check_everything();
    Mismatch close();
    base::Result<uint64_t> last_commit();
    base::Result<reply::DatabaseInfoReply> info();
    // Whether the engine refused the last operation for an allowed reason, such as a conflict.
    bool refused() const { return refused_; }
    // Counts of outcomes that may depend on timing, such as refused commits.
    const std::map<std::string, uint64_t>& outcomes() const { return outcomes_; }
    const Recall& recall() const { return recall_; }
    // From now on, a warning or an error in the log counts as a mismatch.
    void expect_silence() { silent_ = true; }
    // From now on, verify may report row files, because the test has damaged some.
    void expect_damaged_rows() { has_damaged_rows_ = true; }

  private:
    base::Result<reply::ReplyBody> execute(const request::RequestBody& body,
                                           const request::WriteOptions& write = {},
                                           uint64_t transaction = 0);
    base::Result<reply::ReplyBody> send(const Operation& operation);
    Mismatch compare(const Operation& operation, const base::Result<reply::ReplyBody>& got);
    Mismatch compare_write(const Operation& operation, const base::Result<reply::ReplyBody>& got);
    // `seen` is the model state that the request read.
    Mismatch compare_answer(const request::RequestBody& body,
                            const base::Result<reply::ReplyBody>& wanted,
                            const base::Result<reply::ReplyBody>& got, const World& seen);
    bool uses_graph(const request::QueryPoints& request);
    // session_transactions.cc
    Mismatch step_of_transaction(const Operation& operation);
    Mismatch begin(const Operation& operation);
    Mismatch commit(const Operation& operation);
    Mismatch compare_info(const request::GetCollection& request,
                          const base::Result<reply::ReplyBody>& got) const;
    Mismatch check_collection(const std::string& name);
    Mismatch check_verified(const base::Result<reply::ReplyBody>& verified) const;
    Mismatch check_log() const;
    Mismatch check_database(const reply::DatabaseInfoReply& info) const;

    World& world_;
    const uint64_t seed_;
    const std::string names_;
    bool alone_ = true;  // no other session writes
    bool silent_ = false;
    bool has_damaged_rows_ = false;
    bool refused_ = false;
    bool few_commits_compared_ = false;  // compared_commits_max is small
    uint64_t graphs_done_ = 0;           // before the last search
    std::map<std::string, uint64_t> outcomes_;
    Recall recall_;
    std::map<uint64_t, uint64_t> engine_ids_;  // transaction ids by model number
    struct Log {
        base::Mutex mutex;
        std::string first GRAPE_GUARDED_BY(mutex);  // first warning or error
    };
    std::shared_ptr<Log> log_ = std::make_shared<Log>();
    std::shared_ptr<DayClock> clock_ = std::make_shared<DayClock>();
    std::shared_ptr<engine::Database> db_;
};

// Returns the reply, or the name of its error code, as comparable text.
std::string describe(const base::Result<reply::ReplyBody>& reply);
// Returns "" if both texts are equal, else both around the first difference.
Mismatch compare_text(const std::string& what, const std::string& wanted, const std::string& got);
// Applies a transaction operation to the model only. `refused`: the engine refused it.
void replay_of_transaction(World& world, const Operation& operation, bool refused);
// Returns size limits so small that flushes, compactions, graph builds, commits in several batches
// and reuse of rows happen often.
engine::OpenOptions options_of(uint64_t variant);

}  // namespace grape::model
