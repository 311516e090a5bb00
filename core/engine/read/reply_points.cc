#include "core/engine/read/reply_points.h"

#include <bitset>

#include "core/engine/read/reply_size.h"
#include "core/engine/read/stored_vector.h"
#include "core/payload/path_tree.h"
#include "core/query/column/field_column.h"

namespace grape::engine::read {

using base::Result;
using base::Status;

namespace {

// Resolves the paths and names of a list once, and then reads its points.
class ListReader {
  public:
    explicit ListReader(const PointList& list) : list_(list), shard_(list.reader.shard()) {
        const bool includes = list.with_payload.kind == request::WithPayload::Kind::include;
        if (includes) columns_.emplace(shard_, list.with_payload.paths);
        for (const payload::JsonPath& each : list.with_payload.paths) {
            (includes ? included_ : excluded_).add(each);
        }
        if (list.with_vectors.kind == request::WithVectors::Kind::all) vectors_.set();
        for (const std::string& name : list.with_vectors.names) {
            if (const auto number = shard_.collection().find_vector(name)) vectors_.set(*number);
        }
    }

    Status read(uint32_t row, reply::ReplyPoint& out) {
        out.id = shard_.id(row);
        out.version = shard_.state().rows.version(row);
        if (list_.with_payload.kind != request::WithPayload::Kind::none)
            GRAPE_TRY(read_payload(row, out.payload.emplace()));
        if (list_.with_vectors.kind != request::WithVectors::Kind::none) {
            GRAPE_ASSIGN(out.vectors, read_vectors(row));
        }
        return {};
    }

    // Lets far files bring all that these rows need in one or two rounds of requests.
    void announce(std::span<const uint32_t> rows) const {
        constexpr uint64_t kSpareBytes = 2u << 20;  // are cheaper than the second round
        const snapshot::ShardState& state = shard_.state();
        std::vector<std::pair<const storage::payloads::PayloadFile*, uint32_t>> payloads;
        for (const uint32_t row : rows) {
            for (uint32_t number = 0, at = 0; number < shard_.collection().vectors(); ++number) {
                const auto* const segment =
                    vectors_[number] ? shard_.locate(number, row, &at) : nullptr;
                if (segment != nullptr) segment->data->announce(at);
            }
            if (list_.with_payload.kind == request::WithPayload::Kind::none) continue;
            for (const snapshot::PayloadState::Part& part : state.payloads.parts()) {
                if (part.bounds.contains(row, state.rows.payload_version(row)) &&
                    part.file->blob().is_far())
                    payloads.emplace_back(part.file.get(), row);
            }
        }
        for (const auto& [file, row] : payloads)
            file->announce_block(row, kSpareBytes / rows.size());
        for (const auto& [file, row] : payloads) file->announce_record(row);
    }

  private:
    Status read_payload(uint32_t row, std::string& out) {
        if (list_.with_payload.kind == request::WithPayload::Kind::include &&
            list_.with_payload.paths.empty()) {
            out = payload::empty_payload();
            return {};
        }
        if (columns_) {
            GRAPE_ASSIGN(const bool is_known, columns_->read(row, out));
            if (is_known) return {};
        }
        GRAPE_ASSIGN(out, shard_.payload(row));
        if (list_.with_payload.kind == request::WithPayload::Kind::all) return {};
        out = payload::encode_payload_value(
            payload::select_payload(payload::PayloadView(out), included_, excluded_));
        return {};
    }
    Result<std::vector<reply::ReplyVector>> read_vectors(uint32_t row) const;

    const PointList& list_;
    const snapshot::ShardSnapshot& shard_;
    payload::PathTree included_, excluded_;
    std::optional<query::column::ColumnPayloads> columns_;
    std::bitset<base::limits::vectors_per_collection_max> vectors_;
};

Result<std::vector<reply::ReplyVector>> ListReader::read_vectors(uint32_t row) const {
    const snapshot::Collection& collection = shard_.collection();
    std::vector<reply::ReplyVector> out;
    for (uint32_t number = 0; number < collection.vectors(); ++number) {
        if (!vectors_[number]) continue;
        GRAPE_ASSIGN(const index::VectorBlock block, shard_.vector(number, row));
        if (block.vectors == nullptr) continue;
        const storage::VectorRecord& record = collection.vector(number);
        std::optional<reply::ReplyVector> vector = decode_vector(record, block.at(block.first));
        if (!vector) {
            return Status::make_corrupt("collection '", collection.name(), "': point ",
                                        shard_.id(row).to_string(), ": vector '", record.name,
                                        "' is malformed; to fix this, upsert or delete the point");
        }
        out.push_back(std::move(*vector));
    }
    return out;
}

// Adds the points to `size`, except the first `done` ones of the first list.
Status measure_lists(std::span<const PointList> lists, size_t done, ReplySize size) {
    for (const PointList& list : lists) {
        ListReader reader(list);
        for (const uint32_t row : std::span(list.rows).subspan(std::exchange(done, 0))) {
            reply::ReplyPoint point;
            GRAPE_TRY(reader.read(row, point));
            GRAPE_TRY(size.add(ReplySize::bytes_of(point)));
        }
    }
    return {};
}

}  // namespace

Status read_lists(const snapshot::Services& services, std::span<const PointList> lists,
                  const AddPoint& add) {
    uint64_t count = 0;
    for (const PointList& list : lists) count += list.rows.size();
    ReplySize size(services.sizes.reply_bytes_max, count);
    for (size_t number = 0; number < lists.size(); ++number) {
        const PointList& list = lists[number];
        ListReader reader(list);
        for (size_t i = 0; i < list.rows.size(); ++i) {
            constexpr size_t kAnnounced = 256;
            if (services.take_far_failure && i % kAnnounced == 0) {
                const std::span<const uint32_t> rest = std::span(list.rows).subspan(i);
                reader.announce(rest.first(std::min(kAnnounced, rest.size())));
            }
            if (size.should_measure()) GRAPE_TRY(measure_lists(lists.subspan(number), i, size));
            reply::ReplyPoint& point = add(number);
            GRAPE_TRY(reader.read(list.rows[i], point));
            const uint64_t bytes = ReplySize::bytes_of(point);
            GRAPE_TRY(list.reader.take_memory(bytes));
            GRAPE_TRY(size.add(bytes));
        }
    }
    return {};
}

Result<std::vector<reply::ReplyPoint>> read_list(const snapshot::Services& services,
                                                 const PointList& list) {
    constexpr size_t kReservedMax = 1 << 14;  // a longer list may yet be refused
    std::vector<reply::ReplyPoint> out;
    out.reserve(std::min(list.rows.size(), kReservedMax));
    const auto add = [&out](size_t) -> reply::ReplyPoint& { return out.emplace_back(); };
    GRAPE_TRY(read_lists(services, std::span(&list, 1), add));
    return out;
}

}  // namespace grape::engine::read
