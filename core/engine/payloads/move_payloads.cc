#include "core/engine/payloads/move_payloads.h"

#include <algorithm>
#include <utility>

#include "core/engine/payloads/new_payload_file.h"

namespace grape::engine::payloads {

using base::Code;
using base::Result;
using base::Status;
using snapshot::PayloadState;

namespace {

// Reads ascending keys of `points`. An iterator ends at lost keys, so each key is then read alone.
class PointCursor {
  public:
    PointCursor(const storage::Store& store, storage::ShardKey shard)
        : store_(store),
          keys_(store.iterate(storage::shard_prefix(storage::Tree::points, shard))) {}

    // The result is valid until the next call.
    Result<storage::PointValue> read(const std::string& key) {
        constexpr int kStepsPerSeek = 8;
        if (keys_ != nullptr) {
            for (int step = 0; keys_->valid() && keys_->key() < key; ++step)
                step < kStepsPerSeek ? keys_->next() : keys_->seek(key);
            if (keys_->valid() && keys_->key() == key) return storage::decode_point(keys_->value());
            keys_.reset();
        }
        GRAPE_ASSIGN(value_, store_.get(key));
        if (!value_) return Status::make_corrupt("a point is missing from the store");
        return storage::decode_point(*value_);
    }

  private:
    const storage::Store& store_;
    std::unique_ptr<storage::Iterator> keys_;
    std::optional<std::string> value_;
};

// The part of a pass that fills one file.
class Move {
  public:
    Move(snapshot::Services& services, commit::CommitQueue& commit_queue, CurrentShard shard)
        : services_(services),
          commit_queue_(commit_queue),
          shard_(std::move(shard)),
          rows_(shard_.state->rows),
          payloads_(shard_.state->payloads),
          key_(shard_.collection->shard()),
          file_(services, *shard_.collection),
          row_(payloads_.pass->rest.first_row) {}

    Status run(index::StopToken stop) {
        GRAPE_TRY(copy(stop));
        GRAPE_TRY(file_.add_to_shard(commit_queue_, 0, 0));
        GRAPE_TRY(cut_from_store());
        return commit_queue_.run_on_shard(key_.collection, {.sync = false},
                                          [this](commit::StagedCommit& staged, auto& shard) {
                                              advance(staged.batch(), shard.state->payloads);
                                              return Status();
                                          });
    }

  private:
    struct Copied {
        uint32_t row = 0, size_bytes = 0;
    };

    Status copy(index::StopToken stop);
    Status copy_payload(uint64_t version, std::string_view payload);
    Status cut_from_store();
    void advance(storage::WriteBatch& batch, PayloadState& payloads) const;

    snapshot::Services& services_;
    commit::CommitQueue& commit_queue_;
    const CurrentShard shard_;
    const snapshot::RowTable& rows_;
    const PayloadState& payloads_;
    const storage::ShardKey key_;
    NewPayloadFile file_;
    uint32_t row_;  // the next one to look at
    uint64_t entries_ = 0, bytes_ = 0;
    std::vector<Copied> to_cut_;
};

Status Move::copy(index::StopToken stop) {
    constexpr uint64_t kMemoryPerEntry = 64;
    const snapshot::Sizes& sizes = services_.sizes;
    PointCursor points(*services_.store, key_);
    for (; row_ < rows_.high(); ++row_) {
        if (bytes_ >= sizes.payload_file_bytes ||
            entries_ * kMemoryPerEntry > sizes.flush_row_bytes)
            break;
        GRAPE_TRY(stop.check());
        const uint64_t version = rows_.payload_version(row_);
        if (version <= payloads_.moved_until || version > payloads_.pass->until) continue;
        if (!rows_.alive(row_)) continue;
        const Result<storage::PointValue> point =
            points.read(storage::point_key(key_, row_, version));
        if (point.status().code() == Code::corrupt) continue;
        GRAPE_TRY(point.status());
        if (!point->is_moved()) GRAPE_TRY(copy_payload(version, point->payload));
    }
    return {};
}

// After an interruption, a file can have the payload already. If that copy is damaged, the store
// keeps its own.
Status Move::copy_payload(uint64_t version, std::string_view payload) {
    const Result<std::optional<std::string>> earlier = payloads_.read(row_, version);
    if (earlier.status().code() == Code::corrupt) return {};
    GRAPE_TRY(earlier.status());
    if (*earlier && **earlier != payload) return {};
    if (!*earlier) GRAPE_TRY(file_.add(row_, version, payload));
    ++entries_;
    bytes_ += payload.size();
    if (payload.size() >= services_.sizes.cut_payload_bytes_min)
        to_cut_.push_back({row_, static_cast<uint32_t>(payload.size())});
    return {};
}

// The record of the file is durable, so these batches need no sync.
Status Move::cut_from_store() {
    constexpr size_t kKeysPerBatch = 2048;
    storage::WriteBatch batch;
    std::string id;
    uint64_t bytes = 0;
    for (const Copied& each : to_cut_) {
        id.clear();
        rows_.id(each.row).append_spelled_key(id);
        batch.put(storage::point_key(key_, each.row, rows_.payload_version(each.row)),
                  storage::encode_point(id, {}));
        bytes += each.size_bytes;
        if (batch.count() < kKeysPerBatch && &each != &to_cut_.back()) continue;
        GRAPE_TRY(services_.store->write(batch, storage::Sync::no));
        services_.removed_bytes += std::exchange(bytes, 0);
        batch.clear();
    }
    return {};
}

// The store keeps batches in order, so the record tells of a complete pass only after all its cuts.
void Move::advance(storage::WriteBatch& batch, PayloadState& payloads) const {
    GRAPE_DCHECK(payloads.pass && payloads.pass->until == payloads_.pass->until);
    PayloadState::Waiting& rest = payloads.pass->rest;
    rest = {rest.bytes - std::min(rest.bytes, bytes_), row_};
    if (row_ < rows_.high()) return;
    payloads.moved_until = payloads.pass->until;
    payloads.pass.reset();
    if (payloads.parts().empty()) return;
    const storage::payloads::PayloadFile& last = *payloads.parts().back().file;
    batch.put(snapshot::payload_file_key(key_, last.blob().identity()),
              storage::encode(payloads.record_of(last)));
}

}  // namespace

bool has_payloads_to_move(const PayloadState& payloads, uint64_t bytes_min) {
    return payloads.pass || payloads.waiting.bytes + payloads.waiting.unknown_bytes_max >=
                                std::max<uint64_t>(bytes_min, 1);
}

uint64_t bytes_for_a_pass(const snapshot::Sizes& sizes, const snapshot::ShardState& shard,
                          bool is_idle) {
    constexpr uint64_t kBytesPerRow = 4;
    const uint32_t high = shard.rows.high();
    return std::max(is_idle ? sizes.move_payload_bytes_min : sizes.move_payload_bytes,
                    kBytesPerRow * (high - std::min(high, shard.payloads.waiting.first_row)));
}

Status move_payloads(snapshot::Services& services, commit::CommitQueue& commit_queue,
                     uint32_t collection, index::StopToken stop) {
    GRAPE_TRY(services.store->prepare_for_data());
    const auto begin = [&](commit::StagedCommit&, commit::StagedShard& shard) -> Status {
        GRAPE_TRY(services.require_payload_files());
        PayloadState& payloads = shard.state->payloads;
        if (!payloads.pass) {
            payloads.pass = PayloadState::Pass{shard.state->version.number,
                                               std::exchange(payloads.waiting, {})};
        }
        return {};
    };
    GRAPE_TRY(commit_queue.run_on_shard(collection, {.sync = false}, begin));
    CurrentShard shard = CurrentShard::find(services, collection);
    if (shard.state == nullptr) return Status::make_not_found("the collection was deleted");
    GRAPE_DCHECK(shard.state->payloads.pass.has_value());
    return Move(services, commit_queue, std::move(shard)).run(stop);
}

}  // namespace grape::engine::payloads
