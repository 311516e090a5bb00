#include "storage/archive/file_sender.h"

#include <algorithm>

#include "core/base/checksum.h"
#include "storage/blobs/blob_disk.h"

namespace grape::storage::archive {

using base::Result;
using base::Status;

Result<base::File> FileSender::open(const Object& file) const {
    const base::Path path =
        files_ / (file.is_blob()
                      ? blobs::blob_file_name(file.file_number, static_cast<BlobKind>(file.kind))
                      : base::numbered_name(file.file_number, ".vlog"));
    Result<base::File> opened = base::File::open(path, base::File::Mode::read, nullptr);
    if (opened.status().code() != base::Code::not_found) return opened;
    return Status::make_corrupt(path, ": the file is missing");
}

const Object* FileSender::find(const Object& blob) const {
    const auto found = blobs_.find(blob.tag);
    return found == blobs_.end() ? nullptr : &found->second;
}

void FileSender::know_only(const ObjectsByKey& named) {
    std::map<uint64_t, Object> blobs;
    for (const auto& [key, objects] : named) {
        for (const Object& each : objects) {
            if (each.is_blob()) blobs[each.tag] = each;
        }
    }
    blobs_.swap(blobs);
}

Status FileSender::send(const Object& file, uint64_t sequence, std::vector<Object>& objects) {
    if (!file.is_blob()) return send_log(file, sequence, objects);
    const Object* const known = find(file);
    objects = {file};
    objects.front().sequence = known != nullptr ? known->sequence : sequence;
    if (known != nullptr) return {};
    GRAPE_TRY(send_again(objects.front()));
    know(objects.front());
    return {};
}

Status FileSender::send_again(const Object& blob) {
    constexpr uint64_t kPieceBytes = 1U << 20;
    GRAPE_DCHECK(blob.is_blob());
    GRAPE_ASSIGN(const base::File file, open(blob));
    const std::unique_ptr<objects::Upload> upload = fetcher_->store().upload(blob.name(), stop_);
    upload->expect(blob.size_bytes);
    std::string piece;
    for (uint64_t at = 0; at < blob.size_bytes; at += piece.size()) {
        piece.resize(static_cast<size_t>(std::min(kPieceBytes, blob.size_bytes - at)));
        GRAPE_TRY(file.read_at(at, base::as_mutable_bytes(piece)));
        GRAPE_TRY(upload->append(piece));
        sent_bytes_ += piece.size();
    }
    return upload->finish();
}

// The footer of a blob has its checksum.
Status FileSender::make_sure_of(const Object& blob) {
    const uint64_t size = std::min<uint64_t>(blob.size_bytes, blobs::kBlobFooterBytes);
    std::string far(static_cast<size_t>(size), '\0'), own = far;
    const Status read = fetcher_->read({blob, blob.size_bytes - size, base::as_mutable_bytes(far)});
    if (read.code() != base::Code::corrupt) GRAPE_TRY(read);
    GRAPE_ASSIGN(const base::File file, open(blob));
    GRAPE_TRY(file.read_at(blob.size_bytes - size, base::as_mutable_bytes(own)));
    return read.ok() && own == far ? Status() : send_again(blob);
}

Status FileSender::send_log(const Object& file, uint64_t sequence, std::vector<Object>& pieces) {
    constexpr uint64_t kPieceBytesMax = 8U << 20;
    uint64_t at = 0;
    for (const Object& each : pieces) at += each.size_bytes;
    if (at >= file.size_bytes) return {};
    GRAPE_ASSIGN(const base::File local, open(file));
    for (std::string piece; at < file.size_bytes; at += piece.size()) {
        piece.resize(static_cast<size_t>(std::min(kPieceBytesMax, file.size_bytes - at)));
        GRAPE_TRY(local.read_at(at, base::as_mutable_bytes(piece)));
        const Object object{sequence, base::checksum(piece), Kind::log, file.file_number,
                            piece.size()};
        GRAPE_TRY(fetcher_->store().put(object.name(), piece, stop_));
        sent_bytes_ += piece.size();
        pieces.push_back(object);
    }
    return {};
}

// One round of requests serves the usual case, in which nothing is lost.
Result<std::vector<Object>> find_lost(Fetcher& fetcher, std::span<const Object> all) {
    std::vector<uint8_t> ends(all.size());
    std::vector<Fetcher::Read> reads;
    reads.reserve(all.size());
    for (size_t i = 0; i < all.size(); ++i)
        reads.push_back({all[i], all[i].size_bytes - 1, {&ends[i], 1}});
    const Status read = fetcher.read(reads);
    if (read.code() != base::Code::corrupt) GRAPE_TRY(read);
    if (read.ok()) return std::vector<Object>();
    if (all.size() == 1) return std::vector{all.front()};
    GRAPE_ASSIGN(std::vector<Object> lost, find_lost(fetcher, all.first(all.size() / 2)));
    GRAPE_ASSIGN(const std::vector<Object> more, find_lost(fetcher, all.subspan(all.size() / 2)));
    lost.insert(lost.end(), more.begin(), more.end());
    return lost;
}

}  // namespace grape::storage::archive
