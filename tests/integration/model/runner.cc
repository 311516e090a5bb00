#include "tests/integration/model/runner.h"

#include <algorithm>
#include <cstdio>
#include <filesystem>
#include <fstream>

namespace grape::model {

namespace {

// Maximum number of operations per opening: 1/kParts of the run, within these limits.
constexpr uint64_t kPartMin = 30, kPartMax = 300;
constexpr uint64_t kParts = 40;
// Flag in a reported operation number: the engine refused the operation, which was allowed.
constexpr uint64_t kRefused = uint64_t{1} << 63;

}  // namespace

Mismatch Runner::at(const Mismatch& mismatch, const std::string& kind) const {
    if (mismatch.empty()) return "";
    return base::cat("seed ", options_.seed, ", operation ", number_, " (", kind, "): ", mismatch);
}

Mismatch Runner::run() {
    number_ = options_.first_number;
    const uint64_t end = number_ + options_.operations;
    const uint64_t part_max = std::clamp(options_.operations / kParts, kPartMin, kPartMax);
    while (number_ < end) {
        // Include the number of openings in the seed. Otherwise, a child that was killed before its
        // first operation would be killed at the same moment every time.
        Random random(options_.seed ^ 0x5EED, number_ * 1000 + ++openings_ % 1000);
        const uint64_t operations = std::min(end - number_, random.between(1, part_max));
        const Mismatch mismatch = options_.path.empty() ? run_in_memory(operations, random)
                                                        : run_on_disk(operations, random);
        if (!mismatch.empty()) return mismatch;
    }
    return "";
}

// Every in-memory database starts empty.
Mismatch Runner::run_in_memory(uint64_t operations, Random& random) {
    world_ = World();
    Session session(world_, options_.seed, options_.names);
    Mismatch mismatch = session.open("", random.bits());
    if (mismatch.empty()) mismatch = steps(session, operations);
    if (mismatch.empty()) mismatch = at(session.check_everything(), "at the end");
    if (mismatch.empty()) mismatch = at(session.close(), "close");
    return mismatch;
}

Mismatch Runner::run_on_disk(uint64_t operations, Random& random) {
    // Damage files only in the second half, so that the first half can require a log without
    // warnings.
    const bool may_damage = number_ - options_.first_number > options_.operations / 2;
    if (may_damage && random.chance(40)) lose_a_row_file(random);
    const uint64_t variant = random.bits();
    if (options_.kills && random.chance(50)) return run_and_kill(operations, random, variant);
    Session session(world_, options_.seed, options_.names);
    if (!damaged_) session.expect_silence();
    if (damaged_) session.expect_damaged_rows();
    Mismatch mismatch = at(session.open(options_.path, variant, options_.key), "open");
    if (mismatch.empty()) mismatch = settle_last(session);
    if (mismatch.empty()) mismatch = steps(session, operations);
    if (mismatch.empty()) count_work(session);
    if (mismatch.empty()) mismatch = at(session.close(), "close");
    ++counts_["reopen"];
    return mismatch;
}

// Compares the database with the model after opening. An operation that was not acknowledged before
// a kill must be applied completely or not at all.
Mismatch Runner::settle_last(Session& session) {
    const base::Result<uint64_t> commit = session.last_commit();
    if (!commit.ok()) return at(commit.status().to_string(), "reopen");
    if (in_doubt_) {
        World with = world_;
        Kind kind = Kind::count;
        const uint64_t number = number_;
        replay(with, &kind);
        number_ = number;
        if (*commit == with.commit() && *commit != world_.commit()) {
            world_ = std::move(with);
            ++number_;
            ++counts_["unacknowledged_but_done"];
        }
    }
    in_doubt_ = false;
    world_.end_transactions();
    if (*commit != world_.commit()) {
        return at(base::cat("the last commit is ", *commit, ", not ", world_.commit()), "reopen");
    }
    return at(session.check_everything(), "reopen");
}

Mismatch Runner::steps(Session& session, uint64_t operations) {
    for (uint64_t i = 0; i < operations; ++i) {
        Kind kind = Kind::count;
        const Mismatch mismatch = session.step(number_, &kind);
        if (!mismatch.empty()) return at(mismatch, kind_name(kind));
        ++counts_[kind_name(kind)];
        ++number_;
    }
    for (const auto& [outcome, count] : session.outcomes()) counts_[outcome] += count;
    recall_.add(session.recall());
    return "";
}

// Adds the background work of this session to the counts.
void Runner::count_work(Session& session) {
    const auto info = session.info();
    if (!info.ok()) return;
    counts_["flushes"] += info->flushes_done;
    counts_["compactions"] += info->compactions_done;
    counts_["graphs"] += info->graphs_done;
    counts_["points_purged"] += info->points_purged;
}

// Applies the next operation to the model only.
void Runner::replay(World& world, Kind* kind, bool refused) {
    const Operation operation = generate(world, options_.seed, number_, options_.names);
    *kind = operation.kind;
    if (operation.kind == Kind::pass_a_day) world.pass_a_day();
    if (is_of_transaction(operation.kind)) replay_of_transaction(world, operation, refused);
    if (operation.kind <= Kind::rejected) {
        static_cast<void>(world.apply(operation.request, world.commit() + 1));
    }
    ++number_;
}

// Runs the operations in a child process, which reports each acknowledged one, and kills it at a
// random moment. Then applies the reported operations to the model.
Mismatch Runner::run_and_kill(uint64_t operations, Random& random, uint64_t variant) {
    std::vector<uint64_t> told;
    {
        test::Child child([&](const test::Progress& progress) {
            return be_killed(operations, variant, progress);
        });
        if (!child.started()) return at("no process could be started", "kill");
        const uint64_t wanted = random.chance(15) ? 0 : random.below(operations + operations / 8);
        uint64_t number = 0;
        while (told.size() < wanted && child.next(&number)) told.push_back(number);
        ::usleep(static_cast<useconds_t>(random.below(wanted == 0 ? 40000 : 3000)));
        child.kill();
        const bool fine = child.wait();
        while (child.next(&number)) told.push_back(number);
        if (!fine) return "the child found a mismatch, see above";
        ++counts_[child.killed() ? "kill" : "reopen"];
    }
    if (told.empty()) return "";  // killed while opening: in_doubt_ is unchanged
    if (told.front() != number_) ++counts_["unacknowledged_but_done"];
    const uint64_t begin = told.front();
    std::set<uint64_t> refused;
    uint64_t next = begin;
    for (size_t i = 1; i < told.size(); ++i) {
        const uint64_t number = told[i] & ~kRefused;
        if (number != told[i]) refused.insert(number);
        next = number + 1;
    }
    replay_to(begin, refused);
    world_.end_transactions();
    replay_to(next, refused);
    in_doubt_ = next < begin + operations;
    return "";
}

void Runner::replay_to(uint64_t end, const std::set<uint64_t>& refused) {
    while (number_ < end) {
        Kind kind = Kind::count;
        replay(world_, &kind, refused.contains(number_));
        ++counts_[kind_name(kind)];
    }
}

// Runs in the child process. Reports the number of the first operation, then the number of each
// acknowledged one.
int Runner::be_killed(uint64_t operations, uint64_t variant, const test::Progress& progress) {
    Session session(world_, options_.seed, options_.names);
    if (!damaged_) session.expect_silence();
    if (damaged_) session.expect_damaged_rows();
    Mismatch mismatch = at(session.open(options_.path, variant, options_.key), "open");
    if (mismatch.empty()) mismatch = settle_last(session);
    if (mismatch.empty()) static_cast<void>(progress.tell(number_));
    for (uint64_t i = 0; i < operations && mismatch.empty(); ++i) {
        Kind kind = Kind::count;
        mismatch = session.step(number_, &kind);
        if (!mismatch.empty()) mismatch = at(mismatch, kind_name(kind));
        const uint64_t refused = session.refused() ? kRefused : 0;
        if (mismatch.empty()) static_cast<void>(progress.tell(number_++ | refused));
    }
    if (mismatch.empty()) mismatch = at(session.close(), "close");
    if (mismatch.empty()) return 0;
    std::printf("model: %s\n", mismatch.c_str());
    std::fflush(stdout);
    return 1;
}

// Deletes or damages a row file. Row files are derived data, so the database must still open and
// give the same answers.
void Runner::lose_a_row_file(Random& random) {
    std::vector<std::filesystem::path> files;
    std::error_code none;
    for (const auto& entry : std::filesystem::directory_iterator(options_.path + "/files", none)) {
        if (entry.path().extension() == ".row") files.push_back(entry.path());
    }
    if (files.empty()) return;
    std::sort(files.begin(), files.end());
    const std::filesystem::path file = random.pick(files);
    if (random.chance(50)) {
        std::filesystem::remove(file, none);
    } else {
        std::fstream out(file, std::ios::binary | std::ios::in | std::ios::out);
        out.seekp(static_cast<std::streamoff>(4096 + random.below(64)));
        out.put(static_cast<char>(random.bits()));
    }
    damaged_ = true;
    ++counts_["lost_row_file"];
}

}  // namespace grape::model
