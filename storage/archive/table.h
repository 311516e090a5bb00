// Runs: sorted entries with distinct keys, in blocks. A table is a run in an object of an archive.
// Runs are immutable and thread-safe. A TableWriter belongs to one thread.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "storage/archive/fetcher.h"
#include "storage/store.h"

namespace grape::storage::archive {

struct Block {
    std::deque<std::string> buffers;
    std::vector<Entry> entries;  // point into `buffers`
};

class Run {
  public:
    struct Bounds {
        std::string first, last;
        uint64_t offset = 0, size_bytes = 0;
    };
    // Stored bytes that a scan has fetched ahead.
    struct Window {
        uint64_t offset = 0;
        std::string bytes;
    };

    virtual ~Run() = default;
    const std::vector<Bounds>& blocks() const { return blocks_; }
    virtual base::Result<std::shared_ptr<const Block>> read(size_t block, Window& window) const = 0;

  protected:
    std::vector<Bounds> blocks_;  // none is empty
};

// Sorts the entries. Of those with the same key, the last one stays.
std::shared_ptr<const Run> make_memory_run(Block unsorted);
// `tail` has the bytes from TablePlace::tail_offset on.
base::Result<std::shared_ptr<const Run>> open_table(std::shared_ptr<Fetcher> fetcher,
                                                    const TablePlace& place, BlockCodec codec,
                                                    std::string tail);

class TableWriter {
  public:
    // Blocks grow with `expected_bytes`, so that the index does not grow in proportion.
    TableWriter(objects::Upload& out, const Object& object, BlockCodec codec,
                uint64_t expected_bytes);
    // The keys must ascend.
    base::Status add(const Entry& entry);
    base::Result<TablePlace> finish();

  private:
    base::Status end_block();
    base::Status write(std::string_view raw, Run::Bounds& bounds);

    objects::Upload& out_;
    const BlockCodec codec_;
    TablePlace place_;
    size_t block_bytes_ = 16u << 10;
    WriteBatch block_;
    std::vector<Run::Bounds> blocks_;
    std::vector<std::pair<size_t, std::string>> tail_;  // blocks that wait for the end
    uint64_t tail_bytes_ = 0;
};

}  // namespace grape::storage::archive
