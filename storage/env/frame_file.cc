#include "storage/env/frame_file.h"

#include <algorithm>
#include <cstring>

#include "core/base/nomem.h"
#include "storage/env/current_file.h"
#include "storage/env/env_status.h"
#include "storage/env/new_file.h"

namespace grape::storage::env {

using base::Bytes;
using base::Result;
using base::Status;

namespace {

// A log gets zeros in advance (see make_room()) only if a sync covers at most this many new bytes.
// Larger syncs would use up the zeros too quickly to benefit from them.
constexpr uint64_t kSmallSync = 64u << 10;
constexpr size_t kZeroBytes = 16u << 10, kRoomPieces = 16;
constexpr uint64_t kRoomBytes = kZeroBytes * kRoomPieces;
uint8_t zero_bytes[kZeroBytes] = {};  // a constant would take room in the library's file

}  // namespace

FrameWriter::FrameWriter(EnvContext& context, base::File file, const FileIdentity& identity,
                         uint64_t checksum)
    : context_(context),
      identity_(identity),
      file_(base::share(std::move(file))),
      frame_(kStoreFrameHeaderBytes),
      previous_(checksum) {
    note_checksum(kAppendHeaderBytes);
    if (identity.kind == FileKind::log) context.log = file_;
}

// All headers end with their checksum. A log is sealed after the next one was created.
void FrameWriter::note_checksum(uint64_t header_end) {
    if (identity_.kind != FileKind::log || identity_.number != context_.logs.newest()) return;
    context_.of_log.set(file_, header_end - sizeof(previous_), previous_);
}

Result<std::unique_ptr<leveldb::WritableFile>> FrameWriter::create(EnvContext& context,
                                                                   const std::string& path) {
    GRAPE_ASSIGN(const FileIdentity identity, context.identity(parse_file_name(path)));
    uint8_t head[kAppendHeaderBytes];
    const uint64_t checksum = encode_append_header(head, identity);
    GRAPE_ASSIGN(base::File file, create_file(context, context.path_of(path), head));
    if (identity.kind == FileKind::log) context.logs.created(identity.number);
    return std::unique_ptr<leveldb::WritableFile>(
        new FrameWriter(context, std::move(file), identity, checksum));
}

FrameWriter::~FrameWriter() {
    // LevelDB destroys log files without calling Close(), so close the file here. The latch records
    // any failure.
    try {
        static_cast<void>(close());
    } catch (const std::bad_alloc&) {
        static_cast<void>(context_.latch.keep(base::out_of_memory()));
    }
}

leveldb::Status FrameWriter::Append(const leveldb::Slice& data) {
    return guard([&] { return append(base::as_bytes(std::string_view(data.data(), data.size()))); },
                 &context_.latch);
}

leveldb::Status FrameWriter::Flush() {
    return guard([&] { return flush(); }, &context_.latch);
}

leveldb::Status FrameWriter::Sync() {
    return guard(
        [&] {
            if (frame_.size() != kStoreFrameHeaderBytes) GRAPE_TRY(flush());
            if (!context_.latch.failed()) make_room();
            return sync();
        },
        &context_.latch);
}

leveldb::Status FrameWriter::Close() {
    return guard([&] { return close(); }, &context_.latch);
}

Status FrameWriter::append(Bytes data) {
    GRAPE_TRY(context_.latch.status());
    while (!data.empty()) {
        if (frame_.size() == kStoreFrameBytesMax) GRAPE_TRY(write_frame(0));
        const size_t part = std::min(data.size(), kStoreFrameBytesMax - frame_.size());
        frame_.insert(frame_.end(), data.begin(), data.begin() + static_cast<ptrdiff_t>(part));
        data = data.subspan(part);
    }
    return {};
}

Status FrameWriter::flush() {
    GRAPE_TRY(context_.latch.status());
    if (frame_.size() == kStoreFrameHeaderBytes) return {};
    return write_frame(0);
}

// A shortage does not prevent the sync of frames that were written before it.
Status FrameWriter::sync() {
    Status flushed = frame_.size() == kStoreFrameHeaderBytes ? Status() : flush();
    GRAPE_TRY(context_.latch.unless_shortage());
    if (durable_frames_ == frames_) return flushed;
    GRAPE_TRY(context_.latch.keep(file_->sync()));
    durable_frames_ = frames_;
    synced_ = offset_;
    if (identity_.kind != FileKind::manifest) return flushed;
    context_.manifest_end = {identity_.number, offset_};
    file_->close();
    return flushed;
}

// Writes 256 KiB of zeros after the frames that are about to be synced. The sync then also
// allocates disk space for later frames, which makes their syncs faster. If writing the zeros
// fails, for example because the disk is full, frees the space and never tries again for this file.
void FrameWriter::make_room() {
    const bool small = offset_ > synced_ && offset_ - synced_ <= kSmallSync;
    if (identity_.kind != FileKind::log || !small || offset_ <= room_ || room_refused_ ||
        context_.spares_space)
        return;
    const std::vector<Bytes> zeros(kRoomPieces, Bytes(zero_bytes));
    room_refused_ = !file_->write_at(offset_, zeros).ok();
    if (room_refused_) {
        static_cast<void>(file_->truncate(offset_));
    } else {
        room_ = offset_ + kRoomBytes;
    }
}

// Syncs before and after writing the seal, because the seal states that all earlier frames are
// durable.
Status FrameWriter::seal() {
    GRAPE_TRY(sync());
    // LevelDB creates the next log before it closes this one.
    const uint64_t next = context_.logs.first_after(identity_.number);
    uint8_t bytes[sizeof(next)];
    base::store_le(bytes, next);
    GRAPE_TRY(append(bytes));
    GRAPE_TRY(write_frame(kStoreFrameFlagSeal));
    return sync();
}

// If memory runs out, the frame may be incomplete. Recording that in the latch prevents later
// frames.
Status FrameWriter::write_frame(uint8_t flags) {
    return context_.latch.keep(base::catch_nomem([&] { return try_write_frame(flags); }));
}

Status FrameWriter::try_write_frame(uint8_t flags) {
    if (identity_.kind == FileKind::manifest) GRAPE_TRY(save_lost_ranges(context_));
    const auto payload = static_cast<uint32_t>(frame_.size() - kStoreFrameHeaderBytes);
    frame_.resize(frame_bytes(payload));
    FrameHeader header;
    header.flags = flags;
    header.payload_bytes = payload;
    header.frame_number = frames_;
    header.durable_frames = durable_frames_;
    header.previous_checksum = previous_;
    previous_ = encode_frame(frame_.data(), identity_, header);
    if (identity_.key) {
        GRAPE_ASSIGN(previous_, encrypt_frame(frame_.data(), identity_));
    }
    GRAPE_TRY(write_or_undo());
    note_checksum(offset_ + kStoreFrameHeaderBytes);
    offset_ += frame_.size();
    frame_.resize(kStoreFrameHeaderBytes);
    ++frames_;
    return {};
}

// After a shortage, callers rely on the absence of the frame. But a part of it could be valid,
// together with the zeros that were there.
Status FrameWriter::write_or_undo() {
    if (!file_->is_open()) {
        GRAPE_DCHECK(identity_.kind == FileKind::manifest);
        GRAPE_ASSIGN(*file_, base::File::open(context_.path_of(file_->path()),
                                              base::File::Mode::change, context_.faults));
        GRAPE_ASSIGN(const uint64_t size_bytes, file_->size());
        if (size_bytes != offset_)
            return Status::make_io(file_->path(),
                                   ": the file was replaced while the database was open");
    }
    Status written = file_->write_at(offset_, Bytes(frame_));
    if (!written.is_shortage() || (file_->truncate(offset_).ok() && file_->sync().ok()))
        return written;
    return std::move(written).because(base::Reason::none);
}

Status FrameWriter::close() {
    const bool log = identity_.kind == FileKind::log;
    if (log && !file_->is_open()) return {};
    const bool empty = frames_ == 0 && frame_.size() == kStoreFrameHeaderBytes;
    const Status status = log ? seal() : sync();
    // Remove the zeros after the last frame. If that fails, recovery removes them at the next open.
    if (room_ > offset_ && !context_.directory.is_deleted())
        static_cast<void>(file_->truncate(offset_));
    file_->close();
    // The only log is empty, so the store does not need it. Without this call, mark_closed() would
    // record in CURRENT that the log must exist at the next open.
    if (log && empty && context_.logs.is_only(identity_.number)) {
        context_.logs.removed(identity_.number);
    }
    return status;
}

namespace {

class FrameSequentialFile final : public leveldb::SequentialFile {
  public:
    FrameSequentialFile(base::File file, const FileIdentity& identity, uint64_t end)
        : reader_(std::move(file), identity), end_(end) {}
    Status open() { return end_ == 0 ? Status() : reader_.open(); }

    leveldb::Status Read(size_t n, leveldb::Slice* result, char* scratch) override {
        size_t done = 0;
        const leveldb::Status status = guard([&] { return read(n, scratch, done); });
        *result = leveldb::Slice(scratch, status.ok() ? done : 0);
        return status;
    }
    // LevelDB reads logs and manifests only from their start.
    leveldb::Status Skip(uint64_t) override { return leveldb::Status::NotSupported("skip"); }

  private:
    // Moves to the next payload if rest_ is empty. Returns false at the end of the file.
    Result<bool> fill() {
        while (rest_.empty()) {
            if (reader_.offset() >= end_) return false;
            GRAPE_ASSIGN(const std::optional<Frame> frame, reader_.next());
            if (!frame) return false;
            if (!frame->header.seal()) rest_ = frame->payload;
        }
        return true;
    }
    Status read(size_t n, char* out, size_t& done) {
        while (done < n) {
            GRAPE_ASSIGN(const bool more, fill());
            if (!more) return {};
            const size_t part = std::min(n - done, rest_.size());
            std::memcpy(out + done, rest_.data(), part);
            rest_ = rest_.subspan(part);
            done += part;
        }
        return {};
    }

    FrameReader reader_;
    const uint64_t end_;  // the start of a torn tail
    Bytes rest_;          // unread part of the current frame's payload
};

}  // namespace

Result<std::unique_ptr<leveldb::SequentialFile>> open_frame_sequence(EnvContext& context,
                                                                     const std::string& path) {
    GRAPE_ASSIGN(base::File file,
                 base::File::open(context.path_of(path), base::File::Mode::read, context.faults));
    GRAPE_ASSIGN(const FileIdentity identity, context.identity(parse_file_name(path)));
    const auto torn = context.torn_tails.find(identity.number);
    auto sequence = std::make_unique<FrameSequentialFile>(
        std::move(file), identity, torn == context.torn_tails.end() ? UINT64_MAX : torn->second);
    GRAPE_TRY(sequence->open());
    return std::unique_ptr<leveldb::SequentialFile>(std::move(sequence));
}

}  // namespace grape::storage::env
