#include "core/engine/snapshot/payload_state.h"

#include <algorithm>
#include <utility>

namespace grape::engine::snapshot {

using base::Result;
using storage::payloads::PayloadFile;

namespace {

Result<std::optional<std::string>> read_from(const PayloadFile& file, uint32_t row,
                                             uint64_t version) {
    GRAPE_ASSIGN(const auto entry, file.find(row));
    if (!entry || entry->version != version) return std::optional<std::string>();
    GRAPE_ASSIGN(std::string payload, file.read(*entry));
    return std::optional(std::move(payload));
}

}  // namespace

// A loop, because a long list would overflow the stack.
LaterPayloads::~LaterPayloads() {
    for (auto next = std::move(next_); next.use_count() == 1;) {
        const std::shared_ptr<LaterPayloads> last = std::exchange(next, nullptr);
        const base::MutexLock lock(last->mutex_);
        next = std::move(last->next_);
    }
}

void LaterPayloads::set(PayloadFilePtr file, std::shared_ptr<LaterPayloads> next) noexcept {
    const base::MutexLock lock(mutex_);
    GRAPE_DCHECK(file_ == nullptr && file != nullptr && next != nullptr);
    file_ = std::move(file);
    next_ = std::move(next);
}

// Each element keeps the next one, so plain pointers stay valid.
Result<std::optional<std::string>> LaterPayloads::read(uint32_t row, uint64_t version) const {
    for (const LaterPayloads* each = this; each != nullptr;) {
        const LaterPayloads& current = *each;
        const PayloadFile* file = nullptr;
        {
            const base::MutexLock lock(current.mutex_);
            file = current.file_.get();
            each = current.next_.get();
        }
        if (file == nullptr || !file->bounds().contains(row, version)) continue;
        Result<std::optional<std::string>> found = read_from(*file, row, version);
        if (!found.ok() || *found) return found;
    }
    return std::optional<std::string>();
}

void PayloadState::replace(size_t first, size_t count, std::span<const PayloadFilePtr> added) {
    GRAPE_DCHECK(first + count <= parts().size() && uses.size() == parts().size());
    auto changed = std::make_shared<std::vector<Part>>(parts().begin(), parts().end());
    const auto from = static_cast<ptrdiff_t>(first), to = static_cast<ptrdiff_t>(first + count);
    changed->erase(changed->begin() + from, changed->begin() + to);
    uses.erase(uses.begin() + from, uses.begin() + to);
    const auto place_of = [](const Part& part) {
        return std::pair(part.bounds.first_version, part.bounds.first_row);
    };
    for (const PayloadFilePtr& file : added) {
        if (file == nullptr) continue;
        Part part{file->bounds(), file};
        const auto at = std::ranges::upper_bound(*changed, place_of(part), {}, place_of);
        uses.emplace(uses.begin() + (at - changed->begin()));
        changed->insert(at, std::move(part));
    }
    parts_ = std::move(changed);
}

// Bounds seldom overlap. If they do, damage in one file must not hide the entry of another.
Result<std::optional<std::string>> PayloadState::read(uint32_t row, uint64_t version) const {
    base::Status failure;
    for (const Part& part : parts()) {
        if (!part.bounds.contains(row, version)) continue;
        Result<std::optional<std::string>> found = read_from(*part.file, row, version);
        if (found.ok() && *found) return found;
        if (!found.ok()) failure = found.status();
    }
    GRAPE_TRY(failure);
    return std::optional<std::string>();
}

void PayloadState::note_written(uint32_t row, uint64_t bytes) {
    waiting.bytes += bytes;
    waiting.first_row = std::min(waiting.first_row, row);
}

void PayloadState::note_dead(uint32_t row, uint64_t version) {
    const std::span<const Part> all = parts();
    for (size_t i = 0; i < all.size(); ++i) {
        if (all[i].bounds.contains(row, version) && uses[i].dead < all[i].file->count())
            ++uses[i].dead;
    }
}

uint64_t PayloadState::live_file_bytes() const {
    uint64_t bytes = 0;
    for (size_t i = 0; i < uses.size(); ++i) {
        const PayloadFile& file = *parts()[i].file;
        GRAPE_DCHECK(uses[i].dead <= file.count());
        bytes += file.blob().content_bytes() * (file.count() - uses[i].dead) / file.count();
    }
    return bytes;
}

size_t PayloadState::heap_bytes() const {
    size_t bytes = 0;
    for (const Part& part : parts()) bytes += sizeof(Part) + sizeof(Use) + part.file->heap_bytes();
    return bytes;
}

storage::SegmentRecord PayloadState::record_of(const PayloadFile& file) const {
    return {.blob = file.blob().identity(),
            .length = file.blob().content_bytes(),
            .count = file.count(),
            .checkpoint = moved_until};
}

std::string payload_file_key(storage::ShardKey shard, const storage::BlobIdentity& file) {
    return storage::segment_key(shard, storage::kPayloadIndex, file.file_number);
}

}  // namespace grape::engine::snapshot
