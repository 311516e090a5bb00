#include "storage/blob.h"

#include <algorithm>

namespace grape::storage {

base::Status BlobWriter::align(size_t alignment) {
    if (alignment == 0 || (alignment & (alignment - 1)) != 0) {
        return base::Status::make_invalid("alignment: ", alignment, " is not a power of two");
    }
    static constexpr uint8_t kZeros[512] = {};
    size_t missing = static_cast<size_t>(-written_ & (alignment - 1));
    while (missing > 0) {
        const size_t size = std::min(missing, sizeof(kZeros));
        GRAPE_TRY(append(base::Bytes(kZeros, size)));
        missing -= size;
    }
    return {};
}

base::Status BlobWriter::append_until(const Blob& blob, uint64_t end) {
    constexpr uint64_t kPieceBytes = 1u << 20;
    GRAPE_DCHECK(written_ <= end);
    while (written_ < end) {
        GRAPE_ASSIGN(const BlobView piece,
                     blob.read(written_, std::min(kPieceBytes, end - written_)));
        GRAPE_TRY(append(piece.bytes()));
    }
    return {};
}

}  // namespace grape::storage
