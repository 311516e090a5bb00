// Reads the blocks of a LevelDB table without LevelDB, which cannot tell what a damaged block
// contained and gives up on a table whose index is damaged. The format is described in LevelDB's
// doc/table_format.md.
//
// Thread-safe: pure functions.
#pragma once

#include <string>
#include <vector>

#include "storage/env/page_file.h"

namespace grape::storage::env {

inline constexpr size_t kBlockTrailerBytes = 5;  // compression and checksum

struct TableBlock {
    uint64_t offset = 0, size_bytes = 0;  // without the trailer
    // No key in this block is greater, and no key in the next block is less.
    std::string last_key;
};

struct TableEntry {
    std::string key, value;
    uint64_t sequence = 0;  // of several entries for a key, the one with the highest is current
    bool is_deleted = false;
};

// These return Code::corrupt if the data is damaged or malformed.
base::Result<std::vector<TableBlock>> read_table_index(const PageReader& table);
base::Result<std::vector<TableEntry>> read_table_block(const PageReader& table,
                                                       const TableBlock& block);

// Finds blocks without the index, by their checksums, up to the first damaged page.
struct FoundBlocks {
    std::vector<TableBlock> blocks;
    bool are_all = false;
};
base::Result<FoundBlocks> find_table_blocks(const PageReader& table);

// Fills `out` with a valid block that has no entries, and its trailer.
void make_empty_block(base::MutableBytes out);

}  // namespace grape::storage::env
