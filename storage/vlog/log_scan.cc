// Scans a vector log file in two passes. The first pass reads only the headers. It moves from frame
// to frame; after a bad header it tries page by page until it finds a valid one. The second pass
// reads and verifies the bodies.
//
// Between the passes, the scanner decides which frames to trust. Bytes that look like a frame may
// belong to a vector that a user stored, or the file may be an older copy restored from a backup.
// So a frame is trusted only if the checksum chain links it to the last committed frame or to the
// start of the file. A frame with damage on both sides cannot be linked and is reported as damaged
// too. If the file ends with an intact frame that is not the last committed one, it is the wrong
// file, and all of its frames are reported as damaged.
#include "storage/vlog/log_scan.h"

#include <algorithm>
#include <vector>

#include "core/base/file.h"
#include "storage/memory_block.h"

namespace grape::storage::vlog {
namespace {

using base::Bytes;
using base::MutableBytes;
using base::Result;
using base::Status;

// A part of the file: one frame, or adjacent pages without a valid header. Unrelated to the
// segments of an index.
struct Segment {
    bool has_header = false;
    bool counts = false;
    FrameHeader header;
    Status damage;  // why the header or the frame cannot be read
};

class LogScanner {
  public:
    LogScanner(blobs::AnyFile file, const LogName& name, const LogPosition& committed,
               uint64_t size)
        : file_(file),
          name_(name),
          committed_(committed),
          size_(size),
          end_(std::min(size, committed.length_bytes)) {}

    Status run(const LogScan& scan);

  private:
    bool is_short() const { return size_ < committed_.length_bytes; }
    Status check_file_header() const;
    void read_headers();
    // Reads the frame header at `offset`. If there is no valid one, `has_header` is false in the
    // result and `damage` says why.
    Segment segment_at(uint64_t offset) const;
    void decide_what_counts();
    Status end_damage() const;
    Status deliver(const Segment& segment, const LogScan& scan);

    const blobs::AnyFile file_;
    const LogName name_;
    const LogPosition committed_;
    const uint64_t size_;  // size of the file
    const uint64_t end_;   // end of the committed data that exists
    std::vector<Segment> segments_;
    MemoryBlock buffer_;  // holds one frame
    std::vector<uint32_t> numbers_;
};

Status LogScanner::check_file_header() const {
    if (end_ < kLogPageBytes) return {};  // end_damage() reports that the file is too short
    LogHeaderPage page;
    GRAPE_TRY(file_.read_at(0, page));
    if (page == encode_log_header(name_)) return {};
    return Status::make_corrupt(file_.path(), ": the header page is damaged");
}

Segment LogScanner::segment_at(uint64_t offset) const {
    Segment segment;
    uint8_t bytes[kFrameHeaderBytes];
    if (end_ - offset < sizeof(bytes)) {
        segment.damage = Status::make_corrupt(file_.path(), ": the frame header at offset ", offset,
                                              " is truncated");
        return segment;
    }
    segment.damage = file_.read_at(offset, bytes);
    if (!segment.damage.ok()) return segment;
    const Result<FrameHeader> header = decode_frame_header(name_, offset, bytes);
    if (!header.ok()) {
        segment.damage = header.status().with_context(file_.path());
        return segment;
    }
    if (header->end() > committed_.length_bytes) {
        segment.damage = Status::make_corrupt(file_.path(), ": the frame at offset ", offset,
                                              " extends past the committed length");
        return segment;
    }
    segment.has_header = true;
    segment.header = *header;
    if (header->end() > end_) {
        segment.damage = Status::make_corrupt(file_.path(), ": the frame at offset ", offset,
                                              " is truncated at offset ", end_);
    }
    return segment;
}

void LogScanner::read_headers() {
    uint64_t offset = kLogPageBytes;
    bool searching = false;
    while (offset < end_) {
        Segment segment = segment_at(offset);
        offset = segment.has_header ? segment.header.end() : offset + kLogPageBytes;
        // Record adjacent pages without a header as one part, with the first error.
        if (segment.has_header || !searching) segments_.push_back(std::move(segment));
        searching = !segments_.back().has_header;
    }
}

// Whether `next` was written directly after `before`.
bool follows(const FrameHeader& before, const FrameHeader& next) {
    return next.offset == before.end() && next.previous_chain == before.chain &&
           next.frame_number == before.frame_number + 1;
}

void LogScanner::decide_what_counts() {
    if (segments_.empty()) return;
    Segment& last = segments_.back();
    const bool end_is_known = last.has_header && !is_short();
    if (end_is_known) {
        last.counts = last.header.chain == committed_.chain;
        if (!last.counts) return;  // not the file that the store refers to
        for (size_t i = segments_.size() - 1; i > 0; --i) {
            Segment& before = segments_[i - 1];
            if (!before.has_header || !follows(before.header, segments_[i].header)) break;
            before.counts = true;
        }
    }
    FrameHeader before;
    before.chain = first_chain(name_);
    before.frame_number = UINT64_MAX;
    for (Segment& segment : segments_) {
        const bool first = segment.header.offset == kLogPageBytes;
        const bool tied = first ? segment.header.previous_chain == before.chain &&
                                      segment.header.frame_number == 0
                                : follows(before, segment.header);
        if (!segment.has_header || !tied) break;
        segment.counts = true;
        before = segment.header;
    }
}

Status LogScanner::deliver(const Segment& segment, const LogScan& scan) {
    const FrameHeader& header = segment.header;
    if (!segment.has_header) return scan.damage(LogFrame(), segment.damage);
    if (!segment.damage.ok()) return scan.damage(header.frame(), segment.damage);
    if (!segment.counts) {
        return scan.damage(
            header.frame(),
            Status::make_corrupt(file_.path(), ": the frame at offset ", header.offset,
                                 " is not part of the committed checksum chain"));
    }
    if (header.frame_bytes() > SIZE_MAX / 2) {
        return Status::make_limit(file_.path(), ": a frame of ", header.frame_bytes(),
                                  " bytes is too large to read");
    }
    const size_t size = static_cast<size_t>(header.frame_bytes());
    if (size > buffer_.size()) GRAPE_TRY(buffer_.allocate(size));
    const MutableBytes bytes(buffer_.data(), size);
    if (const Status read = file_.read_at(header.offset, bytes); !read.ok()) {
        return scan.damage(header.frame(), read);
    }
    const Result<bool> is_readable = check_frame(name_, header, bytes);
    if (is_readable.status().code() == base::Code::nomem) return is_readable.status();
    if (is_readable.ok() && !*is_readable) return {};
    const Result<LogFrame> frame =
        is_readable.ok() ? decode_frame(header, bytes, numbers_) : is_readable.status();
    if (frame.ok()) return scan.frame(*frame);
    return scan.damage(header.frame(), frame.status().with_context(file_.path()));
}

Status LogScanner::end_damage() const {
    if (is_short()) {
        return Status::make_corrupt(file_.path(), ": file size is ", size_, " bytes, but ",
                                    committed_.length_bytes, " bytes are committed");
    }
    const bool right_end =
        !segments_.empty() &&
        (!segments_.back().has_header || segments_.back().header.chain == committed_.chain);
    if (right_end) return {};  // or the last part was already reported as damaged
    return Status::make_corrupt(file_.path(), ": does not end with the last committed frame");
}

Status LogScanner::run(const LogScan& scan) {
    const Status header = check_file_header();
    if (!header.ok()) GRAPE_TRY(scan.damage(LogFrame(), header));
    read_headers();
    decide_what_counts();
    for (const Segment& segment : segments_) GRAPE_TRY(deliver(segment, scan));
    const Status end = end_damage();
    return end.ok() ? Status() : scan.damage(LogFrame(), end);
}

}  // namespace

Status scan_log_file(const base::Path& path, const LogName& name, const LogPosition& committed,
                     const LogScan& scan, base::FileFaults* faults) {
    if (committed.length_bytes == 0) return {};
    Result<base::File> file = base::File::open(path, base::File::Mode::read, faults);
    if (!file.ok()) {
        if (file.status().code() != base::Code::not_found) return file.status();
        return scan.damage(LogFrame(), Status::make_corrupt(path, ": the file is missing"));
    }
    return scan_log(*file, name, committed, scan);
}

Status scan_log(blobs::AnyFile file, const LogName& name, const LogPosition& committed,
                const LogScan& scan) {
    GRAPE_ASSIGN(const uint64_t size, file.size());
    return LogScanner(file, name, committed, size).run(scan);
}

}  // namespace grape::storage::vlog
