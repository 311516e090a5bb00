// ArrowBatch: a record batch that the Python package has sent, in the structs of Arrow's C data
// interface. grapedb/_batches.py writes its description and its buffers. Not thread-safe.
#pragma once

#include <deque>
#include <string>
#include <vector>

#include "tools/grape/input/line_reader.h"
#include "tools/grape/support/json.h"

namespace grape::cli::input {

class ArrowBatch {
  public:
    // Replaces the batch by one whose buffers come next in `from`.
    void read(std::string_view description, LineReader& from);

    uint64_t rows() const { return rows_; }
    uint64_t bytes() const { return bytes_; }
    // The result is valid until the next call of read().
    ArrowRows part(uint64_t first, uint64_t count) const;

  private:
    struct Node {
        ArrowSchema schema = {};
        ArrowArray array = {};
        std::string format, name;
        std::vector<const void*> buffers;
        std::vector<ArrowSchema*> child_schemas;
        std::vector<ArrowArray*> child_arrays;
    };

    Node& add(const support::Json& description);

    std::deque<Node> nodes_;  // the batch itself is the first
    std::vector<uint64_t> memory_;
    uint64_t rows_ = 0, bytes_ = 0;
};

}  // namespace grape::cli::input
