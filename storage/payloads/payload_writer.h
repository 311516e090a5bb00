// PayloadWriter: writes the content of a payload file (payload_file.h). It holds the first payloads
// back to choose the dictionary from them, and needs 16 bytes of memory for each entry.
//
// Invariant: the dictionary contains only parts of payloads that are in the file. So a rewrite
// without a payload also erases its traces.
//
// Not thread-safe: belongs to one thread, like its BlobWriter.
#pragma once

#include "storage/payloads/payload_file.h"

namespace grape::storage::payloads {

class PayloadWriter {
  public:
    // `out` must be empty.
    explicit PayloadWriter(BlobWriter& out);
    ~PayloadWriter();
    PayloadWriter(const PayloadWriter&) = delete;
    PayloadWriter& operator=(const PayloadWriter&) = delete;

    // Rows must ascend from call to call.
    base::Status add(uint32_t row, uint64_t version, std::string_view payload);
    // Needs at least one payload. The caller then finishes the blob.
    base::Status finish();

  private:
    struct Held {
        uint32_t row = 0;
        uint64_t version = 0;
        std::string payload;
    };
    class Compressor;

    base::Status write_held();
    base::Status write_record(uint32_t row, uint64_t version, std::string_view payload);
    base::Status flush();
    uint64_t position() const { return out_.written() + buffer_.size(); }

    BlobWriter& out_;
    std::vector<Held> held_;
    size_t held_bytes_ = 0;
    std::unique_ptr<Compressor> compressor_;  // null until the dictionary is chosen
    std::string buffer_, entries_, fences_;
    PayloadBounds bounds_;
};

}  // namespace grape::storage::payloads
