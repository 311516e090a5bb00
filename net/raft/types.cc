#include "net/raft/types.h"

#include <algorithm>

namespace grape::net::raft {

namespace {

constexpr size_t kMembersMax = 4096;
// At each start, libraft prints two terms and two indexes into a buffer of 64 bytes. These limits
// allow one election, or 100,000 entries, per second for three years.
constexpr uint64_t kTermEnd = 100'000'000, kIndexEnd = 10'000'000'000'000;

bool is_valid(const Configuration& configuration) {
    if (configuration.members.size() > kMembersMax || configuration.voters() == 0) return false;
    return std::ranges::all_of(configuration.members, [&](const Member& each) {
        return each.id != 0 && configuration.find(each.id) == &each;
    });
}

bool has_valid_entries(const Message& message) {
    uint64_t term = std::max<uint64_t>(message.log_term, 1);
    for (const Entry& each : message.entries) {
        if (each.term < term || each.term > message.term) return false;
        if (each.configuration && (each.command || !is_valid(*each.configuration))) return false;
        term = each.term;
    }
    return message.index != 0 || message.entries.empty() || message.entries[0].configuration;
}

bool has_valid_snapshot(const Message& message) {
    const Snapshot* snapshot = message.snapshot.get();
    return snapshot != nullptr && snapshot->index < kIndexEnd && snapshot->term != 0 &&
           snapshot->term <= message.term && snapshot->configuration_index != 0 &&
           snapshot->configuration_index <= snapshot->index && is_valid(snapshot->configuration);
}

}  // namespace

const Member* Configuration::find(ReplicaId id) const {
    const auto found = std::ranges::find(members, id, &Member::id);
    return found == members.end() ? nullptr : &*found;
}

bool Configuration::is_voter(ReplicaId id) const {
    const Member* member = find(id);
    return member != nullptr && member->is_voter;
}

size_t Configuration::voters() const {
    return static_cast<size_t>(std::ranges::count(members, true, &Member::is_voter));
}

bool is_well_formed(const Message& message) {
    using Type = Message::Type;
    if (message.type < Type::append || message.type > Type::commit) return false;
    if (message.from == 0 || message.from == message.to || message.term == 0) return false;
    if (message.term >= kTermEnd || message.index >= kIndexEnd || message.log_term > message.term)
        return false;
    if (message.type == Type::install) return has_valid_snapshot(message);
    if (message.type != Type::append) return message.entries.empty();
    return (message.index == 0) == (message.log_term == 0) && has_valid_entries(message);
}

}  // namespace grape::net::raft
