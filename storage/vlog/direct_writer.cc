#include "storage/vlog/direct_writer.h"

#include <algorithm>
#include <cstring>
#include <utility>

#include "core/base/check.h"

namespace grape::storage::vlog {

using base::Bytes;
using base::Status;

Status DirectWriter::write(base::File& file, uint64_t offset, std::span<const Bytes> pieces) {
    GRAPE_DCHECK(offset % kPageBytes == 0);
    const bool room =
        !file.bypasses_cache() || buffer_.size() != 0 || buffer_.allocate(kBufferBytes).ok();
    if (!room) file.use_cache();
    if (!file.bypasses_cache()) return file.write_at(offset, pieces);
    size_t used = 0;
    for (Bytes piece : pieces) {
        while (!piece.empty()) {
            const size_t count = std::min(piece.size(), kBufferBytes - used);
            std::memcpy(buffer_.data() + used, piece.data(), count);
            used += count;
            piece = piece.subspan(count);
            if (used < kBufferBytes) continue;
            GRAPE_TRY(file.write_at(offset, Bytes(buffer_.data(), used)));
            offset += std::exchange(used, 0);
        }
    }
    GRAPE_DCHECK(used % kPageBytes == 0);
    return used == 0 ? Status() : file.write_at(offset, Bytes(buffer_.data(), used));
}

}  // namespace grape::storage::vlog
