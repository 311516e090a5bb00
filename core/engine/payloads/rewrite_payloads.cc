#include "core/engine/payloads/rewrite_payloads.h"

#include <algorithm>

namespace grape::engine::payloads {

using base::Result;
using base::Status;
using storage::payloads::PayloadEntry;
using storage::payloads::PayloadFile;

namespace {

// The entries of a file that are not dead, in the order of rows.
class LiveEntries {
  public:
    LiveEntries(const PayloadFile& file, const snapshot::RowTable& rows)
        : file_(&file), rows_(&rows) {}

    const PayloadFile& file() const { return *file_; }
    // Returns the next entry without passing it, or null at the end.
    Result<const PayloadEntry*> peek() {
        while (at_ == entries_.size() && block_ < file_->blocks()) {
            GRAPE_ASSIGN(entries_, file_->entries(block_++));
            at_ = 0;
            std::erase_if(entries_, [this](const PayloadEntry& each) {
                return !rows_->alive(each.row) || rows_->payload_version(each.row) != each.version;
            });
        }
        return at_ == entries_.size() ? nullptr : &std::as_const(entries_)[at_];
    }
    void pass() { ++at_; }

  private:
    const PayloadFile* file_;
    const snapshot::RowTable* rows_;
    std::vector<PayloadEntry> entries_;
    uint32_t block_ = 0;
    size_t at_ = 0;
};

// Returns `failure`.
Status note_damage(commit::CommitQueue& commit_queue, const CurrentShard& shard, size_t part,
                   const Status& failure) {
    if (failure.code() != base::Code::corrupt) return failure;
    const auto mark = [part](commit::StagedCommit&, commit::StagedShard& now) {
        now.state->payloads.uses[part].is_damaged = true;
        return Status();
    };
    GRAPE_TRY(commit_queue.run_on_shard(shard.collection->number(), {.sync = false}, mark));
    return failure;
}

// Four files are joined if none has most of their size, so each rewrite at least doubles a file.
// Larger files are joined only if there are many.
std::optional<FileRun> choose_join(const snapshot::Sizes& sizes,
                                   const snapshot::PayloadState& payloads) {
    constexpr size_t kJoined = 4, kFewFiles = 32;
    const auto parts = payloads.parts();
    uint64_t bytes_max =
        parts.size() > kFewFiles ? sizes.payload_file_bytes * 4 : sizes.payload_file_bytes / 4;
    std::optional<FileRun> best;
    for (size_t first = 0; first + kJoined <= parts.size(); ++first) {
        uint64_t bytes = 0, largest = 0, entries = 0;
        bool is_damaged = false;
        for (size_t i = first; i < first + kJoined; ++i) {
            bytes += parts[i].file->blob().content_bytes();
            largest = std::max(largest, parts[i].file->blob().content_bytes());
            entries += parts[i].file->count();
            is_damaged = is_damaged || payloads.uses[i].is_damaged;
        }
        const bool fits_memory = entries * storage::payloads::kEntryBytes <= sizes.flush_row_bytes;
        if (is_damaged || !fits_memory || bytes > bytes_max || largest * 2 > bytes) continue;
        best = FileRun{first, kJoined};
        bytes_max = bytes;
    }
    return best;
}

}  // namespace

std::optional<size_t> find_uncounted(const snapshot::PayloadState& payloads) {
    for (size_t i = 0; i < payloads.uses.size(); ++i) {
        if (!payloads.uses[i].is_counted && !payloads.uses[i].is_damaged) return i;
    }
    return std::nullopt;
}

std::optional<FileRun> choose_rewrite(const snapshot::Sizes& sizes,
                                      const snapshot::PayloadState& payloads) {
    for (size_t i = 0; i < payloads.uses.size(); ++i) {
        const snapshot::PayloadState::Use& use = payloads.uses[i];
        if (!use.is_damaged && uint64_t{use.dead} * 4 > payloads.parts()[i].file->count())
            return FileRun{i, 1};
    }
    return choose_join(sizes, payloads);
}

Result<uint32_t> count_dead(const PayloadFile& file, const snapshot::RowTable& rows) {
    uint32_t dead = file.count();
    for (LiveEntries entries(file, rows);; entries.pass(), --dead) {
        GRAPE_ASSIGN(const PayloadEntry* const entry, entries.peek());
        if (entry == nullptr) return dead;
    }
}

Result<uint32_t> count_dead(commit::CommitQueue& commit_queue, const CurrentShard& shard,
                            size_t part) {
    const snapshot::PayloadState& before = shard.state->payloads;
    const PayloadFile& file = *before.parts()[part].file;
    Result<uint32_t> dead = count_dead(file, shard.state->rows);
    if (!dead.ok()) return note_damage(commit_queue, shard, part, dead.status());
    const auto set = [&](commit::StagedCommit&, commit::StagedShard& now) {
        GRAPE_DCHECK(now.state->payloads.parts()[part].file.get() == &file);
        snapshot::PayloadState::Use& use = now.state->payloads.uses[part];
        use = {std::min(file.count(), *dead + use.dead - before.uses[part].dead), true, false};
        return Status();
    };
    GRAPE_TRY(commit_queue.run_on_shard(shard.collection->number(), {.sync = false}, set));
    return dead;
}

Status rewrite_files(snapshot::Services& services, commit::CommitQueue& commit_queue,
                     const CurrentShard& shard, FileRun run, index::StopToken stop) {
    std::vector<LiveEntries> inputs;
    for (const auto& part : shard.state->payloads.parts().subspan(run.first, run.count))
        inputs.emplace_back(*part.file, shard.state->rows);
    NewPayloadFile out(services, *shard.collection);
    for (int64_t last_row = -1;;) {
        GRAPE_TRY(stop.check());
        size_t input = 0;
        const PayloadEntry* next = nullptr;
        for (size_t i = 0; i < inputs.size(); ++i) {
            const Result<const PayloadEntry*> entry = inputs[i].peek();
            if (!entry.ok()) return note_damage(commit_queue, shard, run.first + i, entry.status());
            if (*entry == nullptr || (next != nullptr && next->row <= (*entry)->row)) continue;
            next = *entry;
            input = i;
        }
        if (next == nullptr) return out.add_to_shard(commit_queue, run.first, run.count);
        const Result<std::string> payload = inputs[input].file().read(*next);
        if (!payload.ok())
            return note_damage(commit_queue, shard, run.first + input, payload.status());
        // Grape never writes a payload to two files, but a directory can come from anywhere.
        if (std::exchange(last_row, next->row) != next->row)
            GRAPE_TRY(out.add(next->row, next->version, *payload));
        inputs[input].pass();
    }
}

}  // namespace grape::engine::payloads
