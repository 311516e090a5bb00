// The record of one section of a file: vectors, or an index. record_codec.h encodes it.
// Not thread-safe: plain values.
#pragma once

#include <string>

#include "storage/blob.h"

namespace grape::storage {

// What a record with the index number of a graph names. The values are stored.
enum class IndexRole : uint8_t { graph = 0, lists = 1, draft = 2, partitions = 3 };
struct SegmentRecord {
    BlobIdentity blob;
    uint64_t offset = 0, length = 0;
    uint32_t segment_id = 0;
    uint32_t count = 0;
    uint64_t checkpoint = 0;
    uint64_t after_version = 0;
    std::string recall = {};  // of a graph or of partitions; empty if it was not measured
    IndexRole role = IndexRole::graph;
};

}  // namespace grape::storage
