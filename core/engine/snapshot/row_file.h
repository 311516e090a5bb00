// Row files store a shard's row table in blob files, in chunks of 4,096 rows. A row takes only the
// bytes in which it differs from the others of its chunk. Each flush writes a
// file with the chunks that have changed; the newest file with a chunk is the valid one. Row files
// are derived data: a damaged one is rebuilt from points, vector files and vector log
// (docs/formats/row_file.md).
//
// Immutable: an open RowFile and a RowFiles may be read by any thread.
#pragma once

#include <memory>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/system/prefetch.h"
#include "core/engine/snapshot/row_table.h"
#include "storage/blob.h"

namespace grape::engine::snapshot {

inline constexpr uint32_t kRowChunk = 4096;

// One row file and the location of its chunks. open() verifies the whole file.
class RowFile {
  public:
    static base::Result<std::shared_ptr<const RowFile>> open(std::shared_ptr<storage::Blob> blob);
    const storage::Blob& blob() const { return *blob_; }
    uint64_t file_number() const { return blob_->identity().file_number; }
    uint32_t high() const { return high_; }
    uint32_t live() const { return live_; }  // live rows in the shard at the time of writing
    // One number of each row: a base, plus the row's place in the chunk if it counts, plus a field
    // of its record.
    struct Column {
        uint64_t base = 0;
        uint16_t end = 0;  // of the field in the record
        uint8_t width = 0, counts = 0;

        // Loads the 8 bytes before the end of the field, which all belong to the file.
        uint64_t at(const uint8_t* record, uint32_t place) const {
            const auto word = base::load_le<uint64_t>(record + end - sizeof(uint64_t));
            return base + uint64_t{place} * counts + (width == 0 ? 0 : word >> (64 - 8 * width));
        }
    };
    struct Chunk {
        uint32_t number = 0;
        uint32_t rows = 0;
        uint32_t record_bytes = 0, string_bytes = 0;
        const uint8_t* records = nullptr;
        const char* strings = nullptr;
        std::vector<Column> columns;
    };
    const std::vector<Chunk>& chunks() const { return chunks_; }
    // The vectors for which the file has locations. Vectors may have been created or deleted since.
    const std::vector<uint32_t>& vector_ids() const { return vector_ids_; }
    size_t bytes() const { return content_.bytes().size(); }
    uint32_t format_version() const { return version_; }

  private:
    base::Status parse(base::Bytes content);
    // Returns false if the chunk is malformed.
    bool parse_chunk(base::ByteReader& in, base::Bytes content);
    std::shared_ptr<storage::Blob> blob_;
    storage::BlobView content_;
    std::vector<uint32_t> vector_ids_;
    std::vector<Chunk> chunks_;
    uint32_t version_ = 0, high_ = 0, live_ = 0;
};

// The rows of a shard as stored in all its row files. make() expects the oldest file first, and the
// ids of the vectors that the collection has now.
class RowFiles final : public RowBase {
  public:
    static std::shared_ptr<const RowFiles> make(std::vector<std::shared_ptr<const RowFile>> files,
                                                const std::vector<uint32_t>& vector_ids);
    uint32_t high() const override { return high_; }
    uint32_t live() const { return files_.back()->live(); }
    void fill(uint32_t leaf, RowLeaf& out) const override;
    bool alive(uint32_t row) const override;
    payload::PointId id(uint32_t row) const override;
    uint64_t version(uint32_t row) const override;
    uint64_t payload_version(uint32_t row) const override;
    Location location(uint32_t row, uint32_t vector) const override;
    uint32_t run_length(uint32_t row, uint32_t vector) const override;
    // Starts to load the record of a row into the CPU's cache.
    void prefetch(uint32_t row) const {
        if (row / kRowChunk >= parts_.size()) return;
        const Part& part = parts_[row / kRowChunk];
        if (row % kRowChunk >= part.rows) return;
        base::system::prefetch(part.columns);
        base::system::prefetch(part.records + size_t{row % kRowChunk} * part.record_bytes);
    }
    const std::vector<std::shared_ptr<const RowFile>>& files() const { return files_; }
    // Whether any version of a chunk has an id that its row has lost since. This object must be the
    // base of the table.
    bool has_ids_beyond(const RowTable& table) const;
    // The valid version of a chunk, if it has rows and the columns of a new file. Otherwise null.
    const RowFile::Chunk* copyable_chunk(uint32_t number) const {
        return number < copyable_.size() ? copyable_[number] : nullptr;
    }

  private:
    // The valid version of a chunk.
    struct Part {
        uint32_t rows = 0, record_bytes = 0;
        const uint8_t* records = nullptr;
        const RowFile::Column* columns = nullptr;
        const uint32_t* segment_columns = nullptr;  // by vector; 0: it is not in the file
        const char* strings = nullptr;
    };
    struct Record;
    Record record(uint32_t row) const;

    std::vector<std::shared_ptr<const RowFile>> files_;
    std::vector<std::vector<uint32_t>> segment_columns_;  // by file
    std::vector<Part> parts_;                             // by number of the chunk
    std::vector<const RowFile::Chunk*> copyable_;         // the same
    uint32_t high_ = 0;
};

// Writes the given chunks of the table, whose vectors have these ids. Every vector of their rows
// must already be in a vector file, not in an in-memory segment. `old` is the base of the table, or
// null. Its chunks are copied where that is possible, which is far faster than encoding them.
base::Status write_row_file(storage::BlobWriter& out, const RowTable& table,
                            const std::vector<uint32_t>& vector_ids,
                            const std::vector<uint32_t>& chunks, const RowFiles* old);

}  // namespace grape::engine::snapshot
