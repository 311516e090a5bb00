// The vector log on disk: appends frames, and creates and removes files. log_scan.cc reads them.
#include <utility>

#include "core/base/file.h"
#include "storage/vlog/direct_writer.h"
#include "storage/vlog/log.h"
#include "storage/vlog/log_format.h"
#include "storage/vlog/log_scan.h"

namespace grape::storage::vlog {
namespace {

using base::Bytes;
using base::Result;
using base::Status;

constexpr std::string_view kSuffix = ".vlog";
static_assert(kLogPageBytes % DirectWriter::kPageBytes == 0);

class DiskVectorLog final : public VectorLog {
  public:
    DiskVectorLog(base::Path directory, uint64_t database_id, uint64_t file_bytes_max,
                  std::function<base::Result<uint64_t>()> next_file_number,
                  base::FileFaults* faults, std::shared_ptr<const crypto::Keyring> keys)
        : directory_(std::move(directory)),
          database_id_(database_id),
          file_bytes_max_(file_bytes_max),
          next_file_number_(std::move(next_file_number)),
          faults_(faults),
          keys_(std::move(keys)) {}

    Result<LogPosition> append(std::span<const LogFrame> frames) override;
    void roll() override {
        is_extended_ = false;
        file_.close();
    }
    uint64_t current_file() const override { return is_extended_ ? tail_.name.file_number : 0; }
    Status scan(const LogPosition& committed, const LogScan& scan) const override {
        const LogName name{database_id_, committed.file_number, keys_.get()};
        return scan_log_file(path_of(committed.file_number), name, committed, scan, faults_);
    }
    Status remove(uint64_t file_number) override {
        return base::remove_file(path_of(file_number), faults_);
    }
    Result<std::vector<uint64_t>> list() const override {
        return base::list_numbered(directory_, kSuffix, faults_);
    }

  private:
    base::Path path_of(uint64_t file_number) const {
        return directory_ / base::numbered_name(file_number, kSuffix);
    }
    Status open_new_file();
    Status open_current_file();
    Status write(bool to_new_file, std::span<const LogFrame> frames, LogTail& tail);
    // Closes the file after a failed append. Deletes it if the append created it (`new_file`);
    // otherwise truncates it to its length before the append.
    void abandon(bool new_file);

    // Constant after construction.
    const base::Path directory_;
    const uint64_t database_id_;
    const uint64_t file_bytes_max_;
    const std::function<base::Result<uint64_t>()> next_file_number_;
    base::FileFaults* const faults_;
    const std::shared_ptr<const crypto::Keyring> keys_;  // null: not encrypted
    // No mutex protects the members below: only append(), roll() and current_file() use them, and
    // the callers run these on one thread at a time.
    base::File file_;           // open only during an append, to spare a descriptor
    bool is_extended_ = false;  // by the next append
    LogTail tail_;              // the end of file_; everything before it is synced
    DirectWriter writer_;
};

Status DiskVectorLog::open_new_file() {
    GRAPE_ASSIGN(const uint64_t number, next_file_number_());
    if (number == 0) return Status::make_internal("vector log: invalid file number 0");
    GRAPE_ASSIGN(file_, base::create_in(directory_, base::numbered_name(number, kSuffix), faults_));
    tail_ = LogTail::of_new_file({database_id_, number, keys_.get()});
    return {};
}

Status DiskVectorLog::open_current_file() {
    const base::Path path = path_of(tail_.name.file_number);
    GRAPE_TRY(base::check_not_deleted(path));
    GRAPE_ASSIGN(file_, base::File::open(path, base::File::Mode::change, faults_));
    GRAPE_ASSIGN(const uint64_t size_bytes, file_.size());
    if (size_bytes == tail_.length_bytes) return {};
    return Status::make_io(path, ": the file was replaced while the database was open");
}

Status DiskVectorLog::write(bool to_new_file, std::span<const LogFrame> frames, LogTail& tail) {
    const uint64_t offset = to_new_file ? 0 : tail.length_bytes;
    const LogHeaderPage header_page = encode_log_header(tail.name);
    std::vector<Bytes> pieces;
    if (to_new_file) pieces.push_back(header_page);
    GRAPE_ASSIGN(const std::vector<EncodedFrame> encoded, encode_frames(tail, frames));
    for (const EncodedFrame& frame : encoded) {
        pieces.insert(pieces.end(), frame.pieces.begin(), frame.pieces.end());
    }
    GRAPE_TRY(writer_.write(file_, offset, pieces));
    GRAPE_TRY(file_.sync());
    GRAPE_TRY(base::check_not_deleted(path_of(tail.name.file_number)));
    return to_new_file ? base::sync_directory(directory_, faults_) : Status();
}

void DiskVectorLog::abandon(bool new_file) {
    // Errors are harmless here, because no record refers to these bytes.
    if (!new_file) static_cast<void>(file_.truncate(tail_.length_bytes));
    file_.close();
    if (new_file) static_cast<void>(base::remove_file(path_of(tail_.name.file_number), faults_));
}

Result<LogPosition> DiskVectorLog::append(std::span<const LogFrame> frames) {
    GRAPE_TRY(check_frames(frames));
    // An append that fails, also by std::bad_alloc, may have written pages after the committed end.
    // A page is never written twice, so the next one starts a new file.
    const bool to_new_file = !std::exchange(is_extended_, false);
    GRAPE_TRY(to_new_file ? open_new_file() : open_current_file());
    file_.bypass_cache();
    LogTail tail = tail_;
    if (const Status written = write(to_new_file, frames, tail); !written.ok()) {
        abandon(to_new_file);
        return written;
    }
    file_.close();
    tail_ = tail;
    is_extended_ = tail_.length_bytes < file_bytes_max_;
    return tail_.position();
}

}  // namespace

std::unique_ptr<VectorLog> make_vector_log(const base::Path& directory, uint64_t database_id,
                                           uint64_t file_bytes_max,
                                           std::function<base::Result<uint64_t>()> next_file_number,
                                           base::FileFaults* faults,
                                           std::shared_ptr<const crypto::Keyring> keys) {
    return std::make_unique<DiskVectorLog>(directory, database_id, file_bytes_max,
                                           std::move(next_file_number), faults, std::move(keys));
}

}  // namespace grape::storage::vlog
