// Reads LevelDB's logs and manifests without LevelDB, as far as they are intact. LevelDB's
// doc/log_format.md describes their records. Thread-safe: pure functions.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "storage/env/frame_reader.h"
#include "storage/env/table_blocks.h"

namespace grape::storage::env {

inline constexpr size_t kRecordBlockBytes = 32768;

struct Records {
    std::string bytes;  // as LevelDB has written them, up to the end of the last record
    std::vector<std::string> records;
    FrameScan scan;
    base::Status damage;  // ok if the file only has a torn tail
};
Records read_records(const EnvContext& context, const std::string& name);

// Returns all records of a log whose frames are intact, also those after damage.
base::Result<std::vector<std::string>> read_all_records(const EnvContext& context,
                                                        const std::string& name);

struct Manifest {
    struct Table {
        std::string first_key, last_key;
    };
    std::map<uint64_t, Table> tables;
    std::set<uint64_t> all_tables;  // also those that were replaced
    uint64_t next_file = 0;
    uint64_t first_log = 0;  // older logs are not needed
};
base::Result<Manifest> decode_manifest(const std::vector<std::string>& records);

// Decodes a record of a log.
base::Result<std::vector<TableEntry>> decode_batch(std::string_view record);

}  // namespace grape::storage::env
