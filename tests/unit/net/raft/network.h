// Network: the replicas of one group, with scripted disks and links. Messages arrive at once,
// unless the test drops or changes them.
#pragma once

#include <algorithm>
#include <functional>
#include <set>

#include "net/raft/group.h"
#include "tests/simulation/world.h"

namespace grape::net::raft {

inline Entry members(uint64_t term, const std::vector<ReplicaId>& voters,
                     const std::vector<ReplicaId>& standbys = {}) {
    auto configuration = std::make_shared<Configuration>();
    for (const ReplicaId each : voters) configuration->members.push_back({each, true});
    for (const ReplicaId each : standbys) configuration->members.push_back({each, false});
    return {.term = term, .configuration = configuration};
}

class Network {
  public:
    Network() = default;
    explicit Network(const std::vector<ReplicaId>& voters,
                     const std::vector<ReplicaId>& standbys = {}) {
        const Entry first = members(1, voters, standbys);
        for (const Member& each : first.configuration->members) add(each.id, 1, {first});
    }

    Group& operator[](ReplicaId id) { return *servers_.at(id).group; }
    const StoredLog& disk(ReplicaId id) const { return servers_.at(id).disk; }

    void add(ReplicaId id, uint64_t term, std::vector<Entry> entries) {
        servers_[id].disk = {{.term = term, .snapshot = {}}, std::move(entries)};
        restart(id);
    }

    // Discards unsynced writes.
    void restart(ReplicaId id) {
        Server& server = servers_.at(id);
        server.unstored.clear();
        seed_ += 0x9e3779b97f4a7c15;
        server.group = std::make_unique<Group>(id, server.disk, false, seed_, now_ms_);
    }

    // Stores changes and delivers messages until there are no more.
    void flush() {
        for (bool is_busy = true; is_busy;) {
            is_busy = false;
            for (auto& [id, server] : servers_) is_busy |= flush(id, server);
        }
    }

    // With `only`, the other replicas notice no timeouts.
    void run(uint64_t duration_ms, ReplicaId only = 0) {
        for (const uint64_t end_ms = now_ms_ + duration_ms; now_ms_ < end_ms; flush()) {
            now_ms_ += 50;
            for (auto& [id, server] : servers_) {
                server.group->set_time(now_ms_);
                if (only == 0 || only == id) server.group->tick();
            }
        }
    }

    bool elect(ReplicaId id) {
        for (int left = 200; left != 0 && !(*this)[id].is_leader(); --left) run(50, id);
        return (*this)[id].is_leader();
    }

    std::set<ReplicaId> isolated, stalled_disks;
    std::function<bool(Message&)> passes;  // sees the messages that are not isolated

  private:
    struct Server {
        StoredLog disk;
        std::vector<LogChange> unstored;
        std::unique_ptr<Group> group;
    };

    bool flush(ReplicaId id, Server& server) {
        for (LogChange& each : server.group->take_changes())
            server.unstored.push_back(std::move(each));
        const bool stores = !server.unstored.empty() && !stalled_disks.contains(id);
        if (stores) {
            for (const LogChange& each : server.unstored) simulation::change_log(server.disk, each);
            server.group->stored(std::exchange(server.unstored, {}).back().number);
        }
        std::vector<Message> messages = server.group->take_messages();
        for (Message& each : messages) {
            if (isolated.contains(id) || isolated.contains(each.to)) continue;
            if ((!passes || passes(each)) && servers_.contains(each.to))
                (*this)[each.to].receive(each);
        }
        return stores || !messages.empty();
    }

    std::map<ReplicaId, Server> servers_;
    uint64_t now_ms_ = 1'000'000, seed_ = 0;
};

}  // namespace grape::net::raft
