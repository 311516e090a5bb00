// Reads LevelDB's logs and manifests without LevelDB, as far as they are intact. LevelDB's
// doc/log_format.md describes their records. Thread-safe: pure functions.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "storage/env/frame_reader.h"
#include "storage/env/table_blocks.h"

namespace grape::storage::salvage {

struct Records {
    std::vector<std::string> records;
    env::FrameScan scan;
    base::Status damage;  // ok if the file only has a torn tail
};
Records read_records(const env::EnvContext& context, const std::string& name);

// Returns all records of a log whose frames are intact, also those after damage.
base::Result<std::vector<std::string>> read_all_records(const env::EnvContext& context,
                                                        const std::string& name);

struct Manifest {
    struct Table {
        std::string first_key, last_key;
    };
    std::map<uint64_t, Table> tables;
    uint64_t first_log = 0;  // older logs are not needed
};
base::Result<Manifest> decode_manifest(const std::vector<std::string>& records);

// Decodes a record of a log.
base::Result<std::vector<env::TableEntry>> decode_batch(std::string_view record);

}  // namespace grape::storage::salvage
