// The page format of files that are written once, which are tables and CURRENT. A page has 4096
// bytes, of which the first 64 are a header. The header identifies the database, the file and the
// page, and marks the last page. So damaged, misplaced and missing pages are all detected. Layout:
// docs/formats/store_files.md.
//
// Offsets of the header, little-endian:
//    0 u32 magic            8 u64 file number       24 u32 key id (0: not encrypted)
//    4 u16 format version  16 u32 page number       28 nonce, 12 bytes
//    6 u8  file kind       20 u32 payload bytes     40 tag, 16 bytes
//    7 u8  flags (1: last)                          56 u64 checksum
//
// The stored checksum is that of the 4032 bytes after the header. Its seed is the checksum of the
// first 56 bytes, whose seed is the database id. So it covers the header too. Unused bytes in the
// last page are zero. In an encrypted file, the checksum is that of the encrypted bytes.
//
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <string>

#include "core/base/result.h"
#include "storage/env/file_kind.h"

namespace grape::storage::env {

inline constexpr size_t kStorePageBytes = 4096;
inline constexpr size_t kStorePageHeaderBytes = 64;
inline constexpr size_t kStorePagePayloadBytes = kStorePageBytes - kStorePageHeaderBytes;

struct PageHeader {
    uint32_t page_number = 0;
    uint32_t payload_bytes = 0;
    bool last = false;
    bool is_encrypted = false;  // only set by check_page()
};

// Writes the header of a page whose payload is already in place, and zeros after the payload.
void seal_page(uint8_t* page, const FileIdentity& file, const PageHeader& header);
// Encrypts a page after seal_page(), if the file has a key.
base::Status encrypt_page(uint8_t* page, const FileIdentity& file);

// Verifies a page and returns its header. Returns Code::corrupt if the page is damaged or is not
// page `page_number` of this file, Code::unsupported if it has a newer format.
base::Result<PageHeader> check_page(const uint8_t* page, const FileIdentity& file,
                                    uint64_t page_number, const std::string& path);
// Decrypts a page after check_page(), if the file has a key. Returns Code::corrupt if the page was
// not encrypted in this way.
base::Status decrypt_page(uint8_t* page, const FileIdentity& file, const std::string& path);

}  // namespace grape::storage::env
