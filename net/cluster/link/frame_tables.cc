// Converts frames to the tables of schema/peer.fbs and back.
#include <algorithm>

#include "core/base/bytes.h"
#include "net/cluster/link/frames.h"
#include "net/cluster/link/peer_generated.h"

namespace grape::net::cluster::link {

namespace {

using flatbuffers::Offset;
using FlatBytes = flatbuffers::Vector<uint8_t>;

class TableWriter {
  public:
    std::string finish(const Frame& frame) {
        const auto messages = write_all(frame.messages);
        const auto question = write(frame.question);
        const std::optional<Hello>& in = frame.hello;
        const auto hello =
            in ? peer::CreateHelloDirect(out_, in->cluster_id, in->from, in->to,
                                         in->address ? in->address->c_str() : nullptr)
               : 0;
        peer::FinishFrameBuffer(out_, peer::CreateFrame(out_, hello, messages, question));
        return {reinterpret_cast<const char*>(out_.GetBufferPointer()), out_.GetSize()};
    }

  private:
    Offset<FlatBytes> write(const raft::Data& data) {
        if (data == nullptr) return 0;
        return out_.CreateVector(base::as_bytes(*data).data(), data->size());
    }

    Offset<peer::Configuration> write(const raft::Configuration& in) {
        std::vector<peer::Member> members;
        for (const raft::Member& each : in.members) members.emplace_back(each.id, each.is_voter);
        return peer::CreateConfigurationDirect(out_, &members, in.epoch);
    }

    Offset<peer::Entry> write(const raft::Entry& in) {
        const auto command = write(in.command);
        return peer::CreateEntry(out_, in.term, in.call, command,
                                 in.configuration ? write(*in.configuration) : 0);
    }

    Offset<peer::ReplicaReport> write(const ReplicaReport& in) {
        const Measurement& data = in.measured;
        return peer::CreateReplicaReport(
            out_, in.group, in.id, in.term, in.commit, in.applied, in.is_leader, in.is_voter,
            data.index, data.hash, data.points, data.bytes, in.is_stalled, in.is_quiet, in.busy_us,
            in.is_faulty, in.halved_for, in.cannot_halve, in.fetched_bytes);
    }

    Offset<peer::Message> write(const Message& message) {
        return std::visit([this](const auto& each) { return wrap(each); }, message);
    }

    template <typename Item>
    auto write_all(const std::vector<Item>& items)
        -> Offset<flatbuffers::Vector<decltype(write(items[0]))>> {
        std::vector<decltype(write(items[0]))> offsets;
        for (const Item& each : items) offsets.push_back(write(each));
        return out_.CreateVector(offsets);
    }

    Offset<peer::Message> wrap(const GroupMessage& group) {
        const raft::Message& in = group.message;
        const auto entries = write_all(in.entries);
        const auto catalogue = write(group.catalogue);
        Offset<peer::Snapshot> snapshot = 0;
        if (const raft::Snapshot* given = in.snapshot.get()) {
            snapshot =
                peer::CreateSnapshot(out_, given->index, given->term, given->configuration_index,
                                     write(given->configuration));
        }
        return peer::CreateMessage(
            out_, peer::CreateGroupMessage(
                      out_, group.group, static_cast<uint8_t>(in.type), in.from, in.to, in.term,
                      in.index, in.log_term, in.commit, in.rejected, in.round, in.is_granted,
                      in.is_pre_vote, in.is_forced, entries, snapshot, catalogue));
    }

    Offset<peer::Message> wrap(const Attempt& in) {
        const auto level = static_cast<uint8_t>(in.level);
        return peer::CreateMessage(
            out_, 0,
            peer::CreateAttempt(out_, in.group, in.call, level, in.index, write(in.request),
                                in.detour.origin, in.detour.target, in.span.trace_high,
                                in.span.trace_low, in.span.span_id));
    }

    Offset<peer::Message> wrap(const Answer& in) {
        return peer::CreateMessage(
            out_, 0, 0,
            peer::CreateAnswer(out_, in.group, in.call, static_cast<uint8_t>(in.kind), in.leader,
                               in.index, write(in.result), in.detour.origin, in.detour.target));
    }

    Offset<peer::Message> wrap(const Report& in) {
        const Usage& usage = in.usage;
        const std::vector<uint32_t> ids(in.silent.begin(), in.silent.end());
        const auto silent = ids.empty() ? 0 : out_.CreateVector(ids);
        const auto report = peer::CreateReport(
            out_, write_all(in.replicas), in.format, usage.cpu_percent, usage.memory_percent,
            usage.room_bytes, usage.is_short, in.is_unheard, in.is_stopping, in.has_stopped, silent,
            usage.fails_to_archive);
        return peer::CreateMessage(out_, 0, 0, 0, report);
    }

    flatbuffers::FlatBufferBuilder out_;
};

// Many tables can point to the same bytes. So this counts what it copies, and stops early.
class TableReader {
  public:
    explicit TableReader(size_t frame_bytes) : left_(frame_bytes) {}
    bool is_valid() const { return is_valid_; }

    raft::Data read(const FlatBytes* in) {
        if (in == nullptr || !take(in->size())) return nullptr;
        return std::make_shared<const std::string>(base::as_text({in->data(), in->size()}));
    }

    // Leaves out messages of an unknown kind.
    void add(const peer::Message& in, std::vector<Message>& out) {
        if (const peer::GroupMessage* group = in.group_message()) {
            out.emplace_back(read(*group));
        } else if (const peer::Attempt* attempt = in.attempt()) {
            is_valid_ &= attempt->level() <= static_cast<uint8_t>(Level::shown);
            out.emplace_back(
                Attempt{attempt->group(),
                        attempt->call(),
                        Level{attempt->level()},
                        attempt->index(),
                        read(attempt->request()),
                        {attempt->origin(), attempt->target()},
                        {attempt->trace_high(), attempt->trace_low(), attempt->span_id(), true}});
        } else if (const peer::Answer* answer = in.answer()) {
            is_valid_ &= answer->kind() <= static_cast<uint8_t>(Answer::Kind::shown);
            out.emplace_back(Answer{answer->group(),
                                    answer->call(),
                                    Answer::Kind{answer->kind()},
                                    answer->leader(),
                                    answer->index(),
                                    read(answer->result()),
                                    {answer->origin(), answer->target()}});
        } else if (const peer::Report* report = in.report()) {
            out.emplace_back(read(*report));
        }
    }

  private:
    bool take(size_t bytes) {
        is_valid_ = is_valid_ && bytes <= left_;
        left_ -= std::min(bytes, left_);
        return is_valid_;
    }

    raft::Configuration read(const peer::Configuration& in) {
        raft::Configuration out = {{}, in.epoch()};
        if (!take(in.members()->size() * sizeof(peer::Member))) return out;
        for (const peer::Member* each : *in.members()) {
            // The verifier does not check the alignment of the elements.
            const auto* bytes = reinterpret_cast<const uint8_t*>(each);
            out.members.push_back({base::load_le<uint64_t>(bytes), bytes[8] != 0});
        }
        return out;
    }

    GroupMessage read(const peer::GroupMessage& in) {
        raft::Message out = {raft::Message::Type{in.type()},
                             in.from(),
                             in.to(),
                             in.term(),
                             in.index(),
                             in.log_term(),
                             in.commit(),
                             in.rejected(),
                             in.round(),
                             in.is_granted(),
                             in.is_pre_vote(),
                             in.is_forced()};
        for (uint32_t i = 0; in.entries() != nullptr && i < in.entries()->size(); ++i) {
            const peer::Entry& each = *in.entries()->Get(i);
            out.entries.push_back({each.term(), each.call(), read(each.command())});
            if (each.configuration() == nullptr) continue;
            out.entries.back().configuration =
                std::make_shared<const raft::Configuration>(read(*each.configuration()));
        }
        if (const peer::Snapshot* given = in.snapshot()) {
            out.snapshot = std::make_shared<const raft::Snapshot>(
                raft::Snapshot{given->index(), given->term(), given->configuration_index(),
                               read(*given->configuration())});
        }
        return {in.group(), std::move(out), read(in.catalogue())};
    }

    Report read(const peer::Report& in) {
        Report out = {{},
                      in.format(),
                      {in.cpu_percent(), in.memory_percent(), in.room_bytes(), in.is_short(),
                       in.fails_to_archive()},
                      in.is_unheard(),
                      in.is_stopping(),
                      in.has_stopped()};
        for (const peer::ReplicaReport* each : *in.replicas()) {
            out.replicas.push_back(
                {each->group(),
                 each->id(),
                 each->term(),
                 each->commit(),
                 each->applied(),
                 each->is_leader(),
                 each->is_voter(),
                 {each->measured_index(), each->hash(), each->points(), each->bytes()},
                 each->is_stalled(),
                 each->is_quiet(),
                 each->busy_us(),
                 each->is_faulty(),
                 each->halved_for(),
                 each->cannot_halve(),
                 each->fetched_bytes()});
        }
        if (in.silent() != nullptr && take(in.silent()->size() * sizeof(uint32_t)))
            out.silent.assign(in.silent()->begin(), in.silent()->end());
        is_valid_ &= std::ranges::is_sorted(out.replicas, {}, &ReplicaReport::group);
        return out;
    }

    size_t left_;
    bool is_valid_ = true;
};

}  // namespace

std::string encode_frame(const Frame& frame) {
    return TableWriter().finish(frame);
}

base::Result<Frame> decode_frame(const std::string& bytes) {
    const auto malformed = [] { return base::Status::make_corrupt("a frame is malformed"); };
    flatbuffers::Verifier verifier(base::as_bytes(bytes).data(), bytes.size());
    if (!peer::VerifyFrameBuffer(verifier)) return malformed();
    const peer::Frame& in = *peer::GetFrame(bytes.data());
    TableReader reader(bytes.size());
    Frame out = {.question = reader.read(in.question())};
    if (const peer::Hello* hello = in.hello()) {
        out.hello = {hello->cluster_id(), hello->from(), hello->to(), std::nullopt};
        if (hello->address() != nullptr) out.hello->address = hello->address()->str();
    }
    for (uint32_t i = 0; in.messages() != nullptr && i < in.messages()->size(); ++i) {
        reader.add(*in.messages()->Get(i), out.messages);
    }
    if (!reader.is_valid()) return malformed();
    return out;
}

}  // namespace grape::net::cluster::link
