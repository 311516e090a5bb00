#include "storage/env/page_codec.h"

#include <cstring>

#include "core/base/bytes.h"
#include "core/base/check.h"
#include "core/base/checksum.h"

namespace grape::storage::env {
namespace {

using base::load_le;
using base::Result;
using base::Status;
using base::store_le;

constexpr uint32_t kPageMagic = 0x47505247u;  // "GRPG"
constexpr uint16_t kPageVersion = 1;
constexpr uint8_t kFlagLast = 1;

constexpr size_t kPageVersionAt = 4;
constexpr size_t kPageKindAt = 6;
constexpr size_t kPageFlagsAt = 7;
constexpr size_t kPageFileNumberAt = 8;
constexpr size_t kPageNumberAt = 16;
constexpr size_t kPagePayloadBytesAt = 20;
constexpr size_t kPageKeyIdAt = 24;
constexpr size_t kPageSealAt = 28;
constexpr size_t kPageChecksumAt = 56;

uint64_t page_checksum(const uint8_t* page, uint64_t database_id) {
    const uint64_t head = base::checksum(base::Bytes(page, kPageChecksumAt), database_id);
    return base::checksum(base::Bytes(page + kStorePageHeaderBytes, kStorePagePayloadBytes), head);
}

Status damaged(const std::string& path, uint64_t page_number, std::string_view what) {
    return Status::make_corrupt(path, ": page ", page_number, ": ", what);
}

}  // namespace

void seal_page(uint8_t* page, const FileIdentity& file, const PageHeader& header) {
    GRAPE_DCHECK(header.payload_bytes <= kStorePagePayloadBytes);
    GRAPE_DCHECK(header.last || header.payload_bytes == kStorePagePayloadBytes);
    std::memset(page, 0, kStorePageHeaderBytes);
    std::memset(page + kStorePageHeaderBytes + header.payload_bytes, 0,
                kStorePagePayloadBytes - header.payload_bytes);
    store_le<uint32_t>(page, kPageMagic);
    store_le<uint16_t>(page + kPageVersionAt, kPageVersion);
    store_le<uint8_t>(page + kPageKindAt, static_cast<uint8_t>(file.kind));
    store_le<uint8_t>(page + kPageFlagsAt, header.last ? kFlagLast : 0);
    store_le<uint64_t>(page + kPageFileNumberAt, file.number);
    store_le<uint32_t>(page + kPageNumberAt, header.page_number);
    store_le<uint32_t>(page + kPagePayloadBytesAt, header.payload_bytes);
    store_le<uint64_t>(page + kPageChecksumAt, page_checksum(page, file.database_id));
}

Status encrypt_page(uint8_t* page, const FileIdentity& file) {
    if (!file.key) return {};
    store_le<uint32_t>(page + kPageKeyIdAt, 1);
    GRAPE_ASSIGN(const crypto::Seal seal,
                 file.key->encrypt({page, kPageSealAt},
                                   {page + kStorePageHeaderBytes, kStorePagePayloadBytes}));
    seal.store(page + kPageSealAt);
    store_le<uint64_t>(page + kPageChecksumAt, page_checksum(page, file.database_id));
    return {};
}

Status decrypt_page(uint8_t* page, const FileIdentity& file, const std::string& path) {
    const auto page_number = load_le<uint32_t>(page + kPageNumberAt);
    if (!file.key) {
        const bool is_plain = load_le<uint32_t>(page + kPageKeyIdAt) == 0;
        return is_plain ? Status()
                        : damaged(path, page_number, "is encrypted, but the database is not");
    }
    const Status status = file.key->decrypt({page, kPageSealAt},
                                            {page + kStorePageHeaderBytes, kStorePagePayloadBytes},
                                            crypto::Seal::load(page + kPageSealAt));
    return status.ok() ? status : status.with_context(base::cat(path, ": page ", page_number));
}

Result<PageHeader> check_page(const uint8_t* page, const FileIdentity& file, uint64_t page_number,
                              const std::string& path) {
    if (load_le<uint64_t>(page + kPageChecksumAt) != page_checksum(page, file.database_id)) {
        return damaged(path, page_number, "wrong checksum");
    }
    // A correct checksum proves only that the page is intact. It may still be a page from another
    // position or file, or have a newer format.
    if (load_le<uint32_t>(page) != kPageMagic) return damaged(path, page_number, "not a page");
    if (load_le<uint16_t>(page + kPageVersionAt) != kPageVersion) {
        return Status::make_unsupported(path, ": unsupported page format ",
                                        load_le<uint16_t>(page + kPageVersionAt),
                                        " (this library reads format ", kPageVersion, ")");
    }
    if (page[kPageKindAt] != static_cast<uint8_t>(file.kind) ||
        load_le<uint64_t>(page + kPageFileNumberAt) != file.number) {
        return damaged(path, page_number, "belongs to another file");
    }
    PageHeader header;
    header.page_number = load_le<uint32_t>(page + kPageNumberAt);
    header.payload_bytes = load_le<uint32_t>(page + kPagePayloadBytesAt);
    header.last = (page[kPageFlagsAt] & kFlagLast) != 0;
    header.is_encrypted = load_le<uint32_t>(page + kPageKeyIdAt) != 0;
    if (header.page_number != page_number) return damaged(path, page_number, "wrong page number");
    if (header.payload_bytes > kStorePagePayloadBytes ||
        (!header.last && header.payload_bytes != kStorePagePayloadBytes)) {
        return damaged(path, page_number, "wrong payload size");
    }
    return header;
}

}  // namespace grape::storage::env
