// Runner: one run of the model test on one database, which is opened many times. Each time, it is
// closed or its process is killed at a random moment. Forks, so no other thread may run.
#pragma once

#include <map>
#include <set>
#include <string>

#include "tests/integration/model/session.h"
#include "tests/support/child.h"

namespace grape::model {

struct RunOptions {
    uint64_t seed = 1;
    uint64_t operations = 5000;
    std::string path;           // "" = in memory
    std::string key;            // "" = not encrypted
    bool kills = true;          // without kills, a seed reproduces the run
    std::string names;          // prefix of collection names
    uint64_t first_number = 0;  // number of the first operation
};

class Runner {
  public:
    explicit Runner(RunOptions options) : options_(std::move(options)) {}

    // Returns the first mismatch, or "".
    Mismatch run();
    // How often each kind of operation and event happened.
    const std::map<std::string, uint64_t>& counts() const { return counts_; }
    const Recall& recall() const { return recall_; }

  private:
    Mismatch run_on_disk(uint64_t operations, Random& random);
    Mismatch run_in_memory(uint64_t operations, Random& random);
    Mismatch steps(Session& session, uint64_t operations);
    void count_work(Session& session);
    Mismatch run_and_kill(uint64_t operations, Random& random, uint64_t variant);
    int be_killed(uint64_t operations, uint64_t variant, const test::Progress& progress);
    void replay(World& world, Kind* kind, bool refused = false);
    void replay_to(uint64_t end, const std::set<uint64_t>& refused);
    Mismatch settle_last(Session& session);
    void lose_a_row_file(Random& random);
    Mismatch at(const Mismatch& mismatch, const std::string& kind) const;

    const RunOptions options_;
    World world_;
    uint64_t number_ = 0;  // the next operation
    uint64_t openings_ = 0;
    bool damaged_ = false;   // row files were damaged, which the log may report
    bool in_doubt_ = false;  // the next operation may already have been applied
    std::map<std::string, uint64_t> counts_;
    Recall recall_;
};

}  // namespace grape::model
