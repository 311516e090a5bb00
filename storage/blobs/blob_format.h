// Encodes and decodes blob files. No other file knows this format, except storage/header_page.h.
// docs/formats/blob.md has the byte tables.
//
//   header | content pages | table pages | index (one checksum per table page) | footer
//
// The checksums form a tree. The key-value store (store.h) records the root checksum, which covers
// header, index and footer. The index covers the table pages, and each table page covers 85 content
// pages. So opening a file reads only header, index and footer, about 24 KiB for each GiB of
// content, and any page can be verified with just its table page.
//
// Invariants: the same content in a file with the same BlobName always gives the same bytes,
// unless it is encrypted. Checksums are those of the encrypted pages. The
// checksum of a page depends on its database, file and page number, so a page is valid only in its
// own position.
//
// Thread-safe: pure functions and plain values.
#pragma once

#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "storage/blob.h"
#include "storage/crypto/key.h"

namespace grape::storage::blobs {

inline constexpr size_t kBlobPageBytes = 4096;
inline constexpr size_t kPageHeaderBytes = 48;
inline constexpr size_t kHeadersPerTablePage = 85;
inline constexpr size_t kBlobFooterBytes = 64;
inline constexpr uint64_t kBlobContentBytesMax = uint64_t{1} << 48;

using BlobPage = std::array<uint8_t, kBlobPageBytes>;
using BlobFooter = std::array<uint8_t, kBlobFooterBytes>;

// The positions of all parts in a file with `content` bytes of content.
struct BlobLayout {
    explicit BlobLayout(uint64_t content);
    // The layout of a file of this size, as if its last content page was full.
    static BlobLayout of_file(uint64_t file_bytes);
    BlobLayout() : BlobLayout(0) {}

    uint64_t content_bytes;
    uint64_t page_count;
    uint64_t table_page_count;
    uint64_t table_offset;
    uint64_t index_offset;
    uint64_t footer_offset;
    uint64_t file_bytes;

    static uint64_t page_offset(uint64_t page) { return kBlobPageBytes * (page + 1); }
    uint64_t table_page_offset(uint64_t table_page) const {
        return table_offset + kBlobPageBytes * table_page;
    }
};

// The file name suffix of each kind.
struct BlobSuffix {
    BlobKind kind;
    std::string_view suffix;
};
inline constexpr std::array<BlobSuffix, 5> kBlobSuffixes{{{BlobKind::vectors, ".vec"},
                                                          {BlobKind::rows, ".row"},
                                                          {BlobKind::fields, ".fld"},
                                                          {BlobKind::graph, ".graph"},
                                                          {BlobKind::payloads, ".pay"}}};

// Identifies a blob file. Every checksum depends on the database id and the file number, so a page
// copied from another file is detected. The header page stores the kind.
struct BlobName {
    uint64_t database_id = 0;
    uint64_t file_number = 0;
    BlobKind kind = BlobKind::vectors;
    uint32_t key_id = 0;  // the collection whose key encrypts the file; 0: not encrypted
};

uint64_t content_page_checksum(const BlobName& name, uint64_t page, base::Bytes bytes);
uint64_t table_page_checksum(const BlobName& name, uint64_t table_page, base::Bytes bytes);

BlobPage encode_blob_header(const BlobName& name);
// `checksums` has the checksums of at most 85 content pages, and `seals` their seals if the file is
// encrypted.
BlobPage encode_table_page(const BlobName& name, std::span<const uint64_t> checksums,
                           std::span<const crypto::Seal> seals);
std::string encode_blob_index(std::span<const uint64_t> table_page_checksums);
BlobFooter encode_blob_footer(const BlobName& name, const BlobLayout& layout, base::Bytes index);
uint64_t blob_root_checksum(const BlobName& name, base::Bytes header, base::Bytes index,
                            base::Bytes footer);

// These two work in place. `key` is that of the file.
base::Result<crypto::Seal> encrypt_content_page(const crypto::Key& key, uint64_t page,
                                                base::MutableBytes bytes);
base::Status decrypt_content_page(const crypto::Key& key, uint64_t page, base::MutableBytes bytes,
                                  base::Bytes table_page);

// These return a field of a header page, without verifying it.
uint64_t blob_file_number(const BlobPage& header);
uint32_t blob_key_id(const BlobPage& header);
// These functions verify what they decode. They return Code::corrupt if it is damaged and
// Code::unsupported if it has a newer format. The caller adds the file name to the message.
base::Status check_blob_header(const BlobName& name, base::Bytes header);
base::Result<BlobLayout> decode_blob_footer(const BlobName& name, base::Bytes footer);
base::Result<std::vector<uint64_t>> decode_blob_index(const BlobName& name, base::Bytes index,
                                                      base::Bytes footer);
// Returns the checksum of the content page at index `slot` in a verified table page.
uint64_t checksum_in_table_page(base::Bytes table_page, size_t slot);

}  // namespace grape::storage::blobs
