// Forger: makes arbitrary messages for a replica. Their numbers are close to those in its state, so
// that many of them pass the first checks. GRAPE_SEED=N chooses other messages.
#pragma once

#include <cstdlib>
#include <random>

#include "net/raft/group.h"

namespace grape::net::raft {

class Forger {
  public:
    explicit Forger(uint64_t round) {
        const char* seed = std::getenv("GRAPE_SEED");
        random_.seed(round + (seed == nullptr ? 0 : std::strtoull(seed, nullptr, 10) << 20));
    }

    uint64_t below(uint64_t end) { return random_() % end; }
    bool one_in(uint64_t count) { return below(count) == 0; }

    uint64_t near(uint64_t number) {
        if (one_in(30)) return one_in(2) ? 0 : random_() >> below(64);
        return one_in(2) ? number : number + below(5) - 2;
    }

    // Changes, inserts or removes a few bytes.
    std::string mutated(std::string bytes) {
        for (uint64_t left = 1 + below(3); left != 0 && !bytes.empty(); --left) {
            const auto at = static_cast<size_t>(below(bytes.size()));
            const auto byte = static_cast<char>(near(static_cast<uint8_t>(bytes[at])));
            bytes.replace(at, one_in(8) ? 0 : 1, one_in(8) ? 0 : 1, byte);
        }
        return bytes;
    }

    Message message(const Group& to, const std::vector<ReplicaId>& ids) {
        const Log& log = to.log();
        Message out = {.type = static_cast<Message::Type>(one_in(4) ? 1 : below(12)),
                       .from = ids[static_cast<size_t>(below(ids.size()))],
                       .to = to.id(),
                       .term = near(to.term()),
                       .index = index_in(log),
                       .commit = index_in(log),
                       .rejected = one_in(2) ? 0 : index_in(log),
                       .round = near(to.confirmed_ticket()),
                       .is_granted = one_in(2),
                       .is_pre_vote = one_in(2),
                       .is_forced = one_in(2)};
        out.log_term = near(log.term_at(out.index));
        const bool has_entries = out.type == Message::Type::append || one_in(20);
        for (uint64_t left = has_entries ? below(4) : 0; left != 0; --left) {
            Entry& entry = out.entries.emplace_back(Entry{near(out.term), below(5)});
            if (one_in(2)) entry.configuration = std::make_shared<Configuration>(members_of(ids));
        }
        if (out.type == Message::Type::install ? !one_in(20) : one_in(20)) {
            out.snapshot = std::make_shared<Snapshot>(
                Snapshot{out.index, near(out.term), index_in(log), members_of(ids)});
        }
        return out;
    }

  private:
    uint64_t index_in(const Log& log) {
        const uint64_t first = log.snapshot().index;
        return near(one_in(2) ? log.last_index() : first + below(log.last_index() - first + 1));
    }

    Configuration members_of(const std::vector<ReplicaId>& ids) {
        Configuration out = {{}, below(4)};
        for (const ReplicaId each : ids) {
            if (!one_in(4)) out.members.push_back({one_in(20) ? near(each) : each, !one_in(4)});
        }
        return out;
    }

    std::mt19937_64 random_;
};

}  // namespace grape::net::raft
