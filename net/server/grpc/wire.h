// Reads and writes the fields of protobuf messages, and the frames of gRPC around them. The server
// has no generated classes: it converts messages directly (to_json.h, from_json.h).
// Not thread-safe: each object belongs to one call.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace grape::net::server::grpc {

enum class WireType : uint8_t { varint = 0, fixed64 = 1, bytes = 2, fixed32 = 5 };

struct WireField {
    int number = 0;
    WireType type = WireType::varint;
    uint64_t bits = 0;       // of all types except `bytes`
    std::string_view bytes;  // points into the input
};

// These remove what they have read from `rest`, and return nothing if it is damaged.
std::optional<WireField> take_field(std::string_view& rest);
// Reads a value without a tag, as in packed arrays.
std::optional<WireField> take_value(WireType type, std::string_view& rest);

class WireWriter {
  public:
    WireWriter();
    void varint(int number, uint64_t value);
    void fixed64(int number, uint64_t value);
    void real(int number, double value);
    void real(int number, float value);
    void bytes(int number, std::string_view value);
    // Appends a value without a tag.
    void raw_varint(uint64_t value);
    // Writes a nested message, or a packed array, whose content `fill()` writes to this writer.
    void nested(int number, const auto& fill) {
        const size_t start = begin_nested(number);
        fill();
        end_nested(start);
    }
    // Returns the message with the frame of gRPC.
    std::string take_frame();

  private:
    void tag(int number, WireType type);
    size_t begin_nested(int number);
    void end_nested(size_t start);

    std::string out_;  // starts with room for the head of the frame
};

struct Frame {
    bool is_compressed = false;
    std::string_view message;
};
// Removes the first frame from `rest`. Returns nothing if it is incomplete.
std::optional<Frame> take_frame(std::string_view& rest);
std::string compressed_frame(std::string_view compressed_message);

}  // namespace grape::net::server::grpc
