#include "core/engine/old_data/old_vectors.h"

#include "core/base/check.h"

namespace grape::engine::old_data {

using base::Result;
using base::Status;

namespace {

constexpr uint64_t kSectionHeaderBytes = 64;
constexpr uint32_t kSectionMagic = 0x31564447;  // "GDV1"

constexpr uint64_t aligned_to(uint64_t alignment, uint64_t offset) {
    return (offset + alignment - 1) / alignment * alignment;
}

}  // namespace

// The order matters: of two entries of one commit, the later one wins, as in version 0.1.
Status OldVectors::load() {
    GRAPE_TRY(load_logged());
    GRAPE_TRY(load_pending());
    const auto sections = collection_.sections.find(shape_.id);
    if (sections == collection_.sections.end()) return {};
    for (const storage::SegmentRecord& each : sections->second) GRAPE_TRY(load_section(each));
    return {};
}

void OldVectors::offer(uint32_t row, const Entry& entry) {
    if (row >= newest_.size() || entry.commit > old_.last_commit) return;
    if (entry.commit >= newest_[row].commit) newest_[row] = entry;
}

Status OldVectors::load_logged() {
    for (const LoggedVectors& frame : collection_.logged) {
        if (frame.vector != shape_.id) continue;
        if (frame.bytes.size() != uint64_t{shape_.dense_bytes()} * frame.rows.size()) {
            return Status::make_corrupt("a vector log frame does not match its collection");
        }
        for (size_t i = 0; i < frame.rows.size(); ++i) {
            offer(frame.rows[i], {frame.commit, &frame.bytes[i * shape_.dense_bytes()]});
        }
    }
    return {};
}

Status OldVectors::load_pending() {
    const auto take = [&](std::string_view raw_key, std::string_view value) -> Status {
        const auto key = storage::parse_pending_key(raw_key);
        if (!key || (!value.empty() && !shape_.fits(value.size()))) {
            return Status::make_corrupt("store: malformed pending vector");
        }
        if (key->version <= collection_.checkpoint) return {};
        const char* bytes = value.empty() ? nullptr : pending_.emplace_back(value).data();
        offer(key->row, {key->version, bytes});
        return {};
    };
    const std::string prefix = storage::pending_vector_prefix(collection_.shard(), shape_.id);
    return storage::scan(*old_.store, prefix, take);
}

Status OldVectors::load_section(const storage::SegmentRecord& section) {
    GRAPE_ASSIGN(
        const std::shared_ptr<storage::Blob> file,
        old_.blobs->open(section.blob, storage::BlobKind::vectors, storage::Placement::cached));
    files_.push_back(file);
    GRAPE_ASSIGN(const storage::BlobView header, file->read(section.offset, kSectionHeaderBytes));
    base::ByteReader in(base::as_text(header.bytes()));
    for (const uint32_t expected :
         {kSectionMagic, uint32_t{1}, shape_.id, static_cast<uint32_t>(shape_.datatype), shape_.dim,
          shape_.dense_bytes()}) {
        if (in.le<uint32_t>() != expected) in.fail();
    }
    const auto count = in.le<uint64_t>();
    const auto tombstones = in.le<uint64_t>();
    const uint64_t commits_at = aligned_to(64, kSectionHeaderBytes + 4 * count);
    const uint64_t tombstones_at = commits_at + 8 * count;
    const uint64_t tombstone_commits_at = aligned_to(8, tombstones_at + 4 * tombstones);
    const uint64_t vectors_at = aligned_to(64, tombstone_commits_at + 8 * tombstones);
    if (!in.ok() || count > UINT32_MAX || tombstones > UINT32_MAX ||
        vectors_at + count * shape_.dense_bytes() != section.length) {
        return Status::make_corrupt("vector file ", section.blob.file_number,
                                    ": a section does not match its collection");
    }
    GRAPE_ASSIGN(const storage::BlobView lists, file->read(section.offset, vectors_at));
    const uint8_t* start = lists.bytes().data();
    for (uint64_t i = 0; i < count; ++i) {
        offer(base::load_le<uint32_t>(start + kSectionHeaderBytes + 4 * i),
              {base::load_le<uint64_t>(start + commits_at + 8 * i), nullptr, file.get(),
               section.offset + vectors_at + i * shape_.dense_bytes()});
    }
    for (uint64_t i = 0; i < tombstones; ++i) {
        offer(base::load_le<uint32_t>(start + tombstones_at + 4 * i),
              {base::load_le<uint64_t>(start + tombstone_commits_at + 8 * i)});
    }
    return {};
}

Result<base::Bytes> OldVectors::read(uint32_t row) const {
    GRAPE_DCHECK(row < newest_.size());
    const Entry& entry = newest_[row];
    if (entry.in_memory != nullptr) {
        return base::as_bytes(std::string_view(entry.in_memory, shape_.dense_bytes()));
    }
    if (entry.file == nullptr) return base::Bytes();
    GRAPE_DCHECK(entry.file->placement() != storage::Placement::cold);  // so the view only borrows
    GRAPE_ASSIGN(const storage::BlobView view,
                 entry.file->read(entry.offset, shape_.dense_bytes()));
    return view.bytes();
}

}  // namespace grape::engine::old_data
