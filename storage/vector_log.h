// The vector log stores the vectors of commits with at least 64 KiB of vectors, until a flush moves
// them into vector files. Vectors of smaller commits are stored in the key-value store (store.h).
//
// A log file is a sequence of frames. Each frame starts on a new page of 4096 bytes, and a page is
// never written twice. A frame identifies its collection, shard, vector and rows. It contains its
// own checksum and that of the previous frame, so the frames form a chain. The store records the
// committed length of each file; bytes after that are ignored. Layout: docs/formats/vector_log.md.
//
// Threads: scan(), remove() and list() are thread-safe. The other functions may run on only one
// thread at a time: recovery calls them while the database opens, and the commit queue after that.
#pragma once

#include <cstdint>
#include <functional>
#include <span>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"

namespace grape::storage {

struct LogFrame {
    uint64_t commit = 0;
    uint32_t collection = 0;
    uint32_t shard = 0;
    uint32_t vector = 0;     // the vector's number in the collection
    uint32_t row_bytes = 0;  // size of each stored vector; 0: see `sizes`
    std::span<const uint32_t> rows;
    std::span<const uint32_t> sizes;  // size of each vector if they differ; otherwise empty
    // The vectors in the order of `rows`, in one or more pieces. Each piece is a whole number of
    // vectors.
    std::vector<base::Bytes> pieces;

    uint32_t size_of(size_t i) const { return row_bytes == 0 ? sizes[i] : row_bytes; }
};

// The committed end of a log file, as recorded in the store.
struct LogPosition {
    uint64_t file_number = 0;
    uint64_t length_bytes = 0;
    uint64_t chain = 0;  // checksum of the last frame
};

// Callbacks for a scan, which covers a file from its start to its committed length.
struct LogScan {
    // Called for each intact frame. `pieces` has one element, which is valid only during the call.
    std::function<base::Status(const LogFrame&)> frame;
    // Called for each damaged part. If the damage is in a frame whose header is intact, `header`
    // describes the frame. Otherwise `header.collection` is 0: the damage is in pages without a
    // valid frame header, or it concerns the whole file, which may be missing or too short.
    std::function<base::Status(const LogFrame& header, const base::Status& damage)> damage;
};

class VectorLog {
  public:
    virtual ~VectorLog() = default;
    // Appends `frames`, at least one, and makes them durable. If this fails, none count as written,
    // and the next append starts a new file. If the commit fails after a successful append, call
    // roll(): otherwise the next append would commit these frames too.
    virtual base::Result<LogPosition> append(std::span<const LogFrame> frames) = 0;
    // Makes the next append start a new file.
    virtual void roll() = 0;
    // The number of the file that the next append will extend, or 0 if it will start a new one.
    virtual uint64_t current_file() const = 0;
    // Reads the file up to `committed`. Passes a frame to `scan.frame` if its checksums are correct
    // and the chain links it to the last committed frame or to the start of the file. Reports
    // everything else to `scan.damage`. Skips encrypted frames of collections without a key.
    virtual base::Status scan(const LogPosition& committed, const LogScan& scan) const = 0;
    // To remove current_file(), call roll() first.
    virtual base::Status remove(uint64_t file_number) = 0;
    virtual base::Result<std::vector<uint64_t>> list() const = 0;
};

}  // namespace grape::storage
