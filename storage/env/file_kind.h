// Identifies the files of a LevelDB store by name: 000005.ldb, 000006.log, MANIFEST-000004, CURRENT
// and 000004.dbtmp, which is renamed to CURRENT.
//
// Thread-safe: pure functions and plain values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "storage/crypto/key.h"

namespace grape::storage::env {

// Stored in pages and frames; never change the values.
enum class FileKind : uint8_t { other = 0, table = 1, current = 2, log = 3, manifest = 4 };

struct FileName {
    FileKind kind = FileKind::other;
    uint64_t number = 0;  // 0 for CURRENT and the temporary file renamed to it
};

// `path` may include directories.
FileName parse_file_name(std::string_view path);

// Identifies a file. Each of its pages and frames is checked against this.
struct FileIdentity {
    uint64_t database_id = 0;
    uint64_t number = 0;
    FileKind kind = FileKind::other;
    std::optional<crypto::Key> key = {};  // of this file, if it is encrypted
};

}  // namespace grape::storage::env
