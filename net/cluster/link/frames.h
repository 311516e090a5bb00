// Converts frames to bytes and back (docs/formats/cluster.md). Each has a header with its size and
// a checksum, which also covers its position in the connection. Large frames are compressed.
// Not thread-safe: each writer and reader belongs to one direction of one connection.
#pragma once

#include <optional>

#include "net/cluster/messages.h"

namespace grape::net::cluster::link {

// The largest command or result that a frame can carry.
inline constexpr size_t kDataBytesMax = 512u << 20;

struct Hello {
    uint64_t cluster_id = 0;
    NodeId from = 0, to = 0;
    std::optional<std::string> address = "";  // of the sender; versions 0.3 and 0.4 send none
};

struct Frame {
    std::optional<Hello> hello = std::nullopt;
    std::vector<Message> messages = {};
    raft::Data question = nullptr;
};

class FrameWriter {
  public:
    std::string write(const Frame& frame);

  private:
    uint64_t count_ = 0;
};

class FrameReader {
  public:
    void add(std::string_view bytes) { input_ += bytes; }
    // Returns nothing if the next frame is not complete yet. After an error, the connection must be
    // closed.
    base::Result<std::optional<Frame>> next();

  private:
    std::string input_;
    size_t used_ = 0;
    uint64_t count_ = 0;
};

// These two handle the FlatBuffer alone.
std::string encode_frame(const Frame& frame);
base::Result<Frame> decode_frame(const std::string& bytes);

// Returns about how many bytes the message takes in a frame.
size_t size_of(const Message& message);

}  // namespace grape::net::cluster::link
