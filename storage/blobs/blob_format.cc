#include "storage/blobs/blob_format.h"

#include <cstring>

#include "core/base/checksum.h"
#include "storage/header_page.h"

namespace grape::storage::blobs {
namespace {

using base::Bytes;
using base::load_le;
using base::Result;
using base::Status;
using base::store_le;

constexpr char kHeaderMagic[] = "GRAPEBLB";
constexpr char kFooterMagic[] = "GRAPEEND";
constexpr size_t kMagicBytes = 8;
constexpr uint32_t kBlobFormatVersion = 1;

// Offsets in a page header, which is an entry of a table page.
constexpr size_t kPageChecksum = 0;
constexpr size_t kPageKey = 8;
constexpr size_t kPageSeal = 12;

// Offsets in the footer.
constexpr size_t kFooterContent = 8;
constexpr size_t kFooterPages = 16;
constexpr size_t kFooterTable = 24;
constexpr size_t kFooterTablePages = 32;
constexpr size_t kFooterIndexChecksum = 40;
constexpr size_t kFooterChecksum = kBlobFooterBytes - 8;

enum class Part : uint64_t { content = 1, table = 2, index = 3, footer = 4, root = 5 };

constexpr uint64_t divide_up(uint64_t count, uint64_t by) {
    return (count + by - 1) / by;
}

}  // namespace

BlobLayout::BlobLayout(uint64_t content)
    : content_bytes(content),
      page_count(divide_up(content, kBlobPageBytes)),
      table_page_count(divide_up(page_count, kHeadersPerTablePage)),
      table_offset(page_offset(page_count)),
      index_offset(table_offset + kBlobPageBytes * table_page_count),
      footer_offset(index_offset + sizeof(uint64_t) * table_page_count),
      file_bytes(footer_offset + kBlobFooterBytes) {}

BlobLayout BlobLayout::of_file(uint64_t file_bytes) {
    constexpr uint64_t kGroupBytes = kBlobPageBytes * (kHeadersPerTablePage + 1) + sizeof(uint64_t);
    uint64_t pages = (file_bytes / kGroupBytes + 1) * kHeadersPerTablePage;
    while (pages > 0 && BlobLayout(pages * kBlobPageBytes).file_bytes > file_bytes) --pages;
    return BlobLayout(pages * kBlobPageBytes);
}

Result<crypto::Seal> encrypt_content_page(const crypto::Key& key, uint64_t page,
                                          base::MutableBytes bytes) {
    uint8_t context[sizeof(page)];
    store_le(context, page);
    return key.encrypt(context, bytes);
}

Status decrypt_content_page(const crypto::Key& key, uint64_t page, base::MutableBytes bytes,
                            Bytes table_page) {
    uint8_t context[sizeof(page)];
    store_le(context, page);
    const auto slot = static_cast<size_t>(page % kHeadersPerTablePage);
    return key.decrypt(context, bytes,
                       crypto::Seal::load(table_page.data() + kPageHeaderBytes * slot + kPageSeal));
}

uint64_t blob_file_number(const BlobPage& header) {
    return load_le<uint64_t>(header.data() + kHeaderNumber);
}

uint32_t blob_key_id(const BlobPage& header) {
    return load_le<uint32_t>(header.data() + kHeaderKey);
}

uint64_t content_page_checksum(const BlobName& name, uint64_t page, Bytes bytes) {
    return base::checksum(bytes, seed_of(name, Part::content, page));
}

uint64_t table_page_checksum(const BlobName& name, uint64_t table_page, Bytes bytes) {
    return base::checksum(bytes, seed_of(name, Part::table, table_page));
}

BlobPage encode_blob_header(const BlobName& name) {
    return encode_header_page(name, kHeaderMagic, kBlobFormatVersion, kPageHeaderBytes,
                              static_cast<uint16_t>(name.kind), name.key_id);
}

BlobPage encode_table_page(const BlobName& name, std::span<const uint64_t> checksums,
                           std::span<const crypto::Seal> seals) {
    BlobPage page{};
    for (size_t i = 0; i < std::min(checksums.size(), kHeadersPerTablePage); ++i) {
        uint8_t* const to = page.data() + kPageHeaderBytes * i;
        store_le(to + kPageChecksum, checksums[i]);
        store_le(to + kPageKey, name.key_id);
        if (!seals.empty()) seals[i].store(to + kPageSeal);
    }
    return page;
}

std::string encode_blob_index(std::span<const uint64_t> table_page_checksums) {
    std::string index;
    index.reserve(sizeof(uint64_t) * table_page_checksums.size());
    for (const uint64_t checksum : table_page_checksums) base::append_le(index, checksum);
    return index;
}

BlobFooter encode_blob_footer(const BlobName& name, const BlobLayout& layout, Bytes index) {
    BlobFooter footer{};
    std::memcpy(footer.data(), kFooterMagic, kMagicBytes);
    store_le(footer.data() + kFooterContent, layout.content_bytes);
    store_le(footer.data() + kFooterPages, layout.page_count);
    store_le(footer.data() + kFooterTable, layout.table_offset);
    store_le(footer.data() + kFooterTablePages, layout.table_page_count);
    store_le(footer.data() + kFooterIndexChecksum,
             base::checksum(index, seed_of(name, Part::index, 0)));
    store_le(footer.data() + kFooterChecksum,
             base::checksum(Bytes(footer).first(kFooterChecksum), seed_of(name, Part::footer, 0)));
    return footer;
}

uint64_t blob_root_checksum(const BlobName& name, Bytes header, Bytes index, Bytes footer) {
    std::string all;
    all.reserve(header.size() + index.size() + footer.size());
    all.append(base::as_text(header)).append(base::as_text(index)).append(base::as_text(footer));
    return base::checksum(all, seed_of(name, Part::root, 0));
}

Status check_blob_header(const BlobName& name, Bytes header) {
    const uint8_t* from = header.data();
    if (header.size() != kBlobPageBytes || std::memcmp(from, kHeaderMagic, kMagicBytes) != 0) {
        return Status::make_corrupt("not a blob file");
    }
    if (load_le<uint64_t>(from + kHeaderChecksum) !=
        base::checksum(header.first(kHeaderChecksum))) {
        return Status::make_corrupt("the header page is damaged");
    }
    if (const auto version = load_le<uint32_t>(from + kHeaderVersion);
        version != kBlobFormatVersion) {
        return Status::make_unsupported("unsupported blob format version ", version,
                                        " (this library reads version ", kBlobFormatVersion, ")");
    }
    if (load_le<uint64_t>(from + kHeaderDatabase) != name.database_id) {
        return Status::make_corrupt("belongs to another database");
    }
    if (const auto number = load_le<uint64_t>(from + kHeaderNumber); number != name.file_number) {
        return Status::make_corrupt("the header belongs to file number ", number);
    }
    // All remaining bytes are fixed in this format version.
    const BlobPage expected = encode_blob_header(name);
    if (std::memcmp(from, expected.data(), expected.size()) != 0) {
        return Status::make_corrupt(
            "the header page has the wrong file kind, page size or reserved bytes");
    }
    return {};
}

Result<BlobLayout> decode_blob_footer(const BlobName& name, Bytes footer) {
    const uint8_t* from = footer.data();
    if (footer.size() != kBlobFooterBytes || std::memcmp(from, kFooterMagic, kMagicBytes) != 0) {
        return Status::make_corrupt("the footer is missing");
    }
    if (load_le<uint64_t>(from + kFooterChecksum) !=
        base::checksum(footer.first(kFooterChecksum), seed_of(name, Part::footer, 0))) {
        return Status::make_corrupt("the footer is damaged");
    }
    const auto content = load_le<uint64_t>(from + kFooterContent);
    if (content > kBlobContentBytesMax) {
        return Status::make_corrupt("content_bytes: ", content, " is too large (maximum ",
                                    kBlobContentBytesMax, ")");
    }
    const BlobLayout layout(content);
    if (load_le<uint64_t>(from + kFooterPages) != layout.page_count ||
        load_le<uint64_t>(from + kFooterTable) != layout.table_offset ||
        load_le<uint64_t>(from + kFooterTablePages) != layout.table_page_count) {
        return Status::make_corrupt("the footer is inconsistent");
    }
    return layout;
}

Result<std::vector<uint64_t>> decode_blob_index(const BlobName& name, Bytes index, Bytes footer) {
    if (load_le<uint64_t>(footer.data() + kFooterIndexChecksum) !=
        base::checksum(index, seed_of(name, Part::index, 0))) {
        return Status::make_corrupt("the index of the page table is damaged");
    }
    std::vector<uint64_t> checksums(index.size() / sizeof(uint64_t));
    for (size_t i = 0; i < checksums.size(); ++i) {
        checksums[i] = load_le<uint64_t>(index.data() + sizeof(uint64_t) * i);
    }
    return checksums;
}

uint64_t checksum_in_table_page(Bytes table_page, size_t slot) {
    return load_le<uint64_t>(table_page.data() + kPageHeaderBytes * slot + kPageChecksum);
}

}  // namespace grape::storage::blobs
