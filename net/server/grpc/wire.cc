#include "net/server/grpc/wire.h"

#include <google/protobuf/io/coded_stream.h>

#include <bit>
#include <utility>

namespace grape::net::server::grpc {

namespace {

using Input = google::protobuf::io::CodedInputStream;
using Output = google::protobuf::io::CodedOutputStream;

static_assert(std::endian::native == std::endian::little);  // as protobuf's reals
constexpr size_t kFrameHeadBytes = 5;  // a flag, and the size in big-endian order
constexpr size_t kVarintBytesMax = 10;

std::string varint_of(uint64_t value) {
    uint8_t bytes[kVarintBytesMax];
    return {bytes, Output::WriteVarint64ToArray(value, bytes)};
}

std::string with_size(std::string frame) {
    size_t size = frame.size() - kFrameHeadBytes;
    for (size_t i = kFrameHeadBytes - 1; i > 0; --i, size >>= 8) frame[i] = static_cast<char>(size);
    return frame;
}

}  // namespace

std::optional<WireField> take_field(std::string_view& rest) {
    const std::optional<WireField> tag = take_value(WireType::varint, rest);
    if (!tag || tag->bits > UINT32_MAX || tag->bits >> 3 == 0) return std::nullopt;
    std::optional<WireField> field = take_value(static_cast<WireType>(tag->bits & 7), rest);
    if (field) field->number = static_cast<int>(tag->bits >> 3);
    return field;
}

std::optional<WireField> take_value(WireType type, std::string_view& rest) {
    if (type == WireType::varint && !rest.empty() && static_cast<uint8_t>(rest[0]) < 0x80) {
        const WireField small = {0, type, static_cast<uint8_t>(rest[0]), {}};
        rest.remove_prefix(1);
        return small;
    }
    Input in(reinterpret_cast<const uint8_t*>(rest.data()), static_cast<int>(rest.size()));
    WireField field;
    field.type = type;
    bool is_read = false;
    if (type == WireType::varint || type == WireType::bytes) {
        is_read = in.ReadVarint64(&field.bits);
    } else if (type == WireType::fixed64) {
        is_read = in.ReadLittleEndian64(&field.bits);
    } else if (type == WireType::fixed32) {
        uint32_t bits = 0;
        is_read = in.ReadLittleEndian32(&bits);
        field.bits = bits;
    }
    if (!is_read) return std::nullopt;
    rest.remove_prefix(static_cast<size_t>(in.CurrentPosition()));
    if (type != WireType::bytes) return field;
    if (field.bits > rest.size()) return std::nullopt;
    field.bytes = rest.substr(0, static_cast<size_t>(field.bits));
    rest.remove_prefix(field.bytes.size());
    return field;
}

WireWriter::WireWriter() {
    out_.reserve(256);
    out_.resize(kFrameHeadBytes);
}

void WireWriter::varint(int number, uint64_t value) {
    tag(number, WireType::varint);
    raw_varint(value);
}

void WireWriter::fixed64(int number, uint64_t value) {
    tag(number, WireType::fixed64);
    out_.append(reinterpret_cast<const char*>(&value), sizeof(value));
}

void WireWriter::real(int number, double value) {
    tag(number, WireType::fixed64);
    out_.append(reinterpret_cast<const char*>(&value), sizeof(value));
}

void WireWriter::real(int number, float value) {
    tag(number, WireType::fixed32);
    out_.append(reinterpret_cast<const char*>(&value), sizeof(value));
}

void WireWriter::bytes(int number, std::string_view value) {
    tag(number, WireType::bytes);
    raw_varint(value.size());
    out_ += value;
}

void WireWriter::raw_varint(uint64_t value) {
    for (; value >= 0x80; value >>= 7) out_.push_back(static_cast<char>(value | 0x80));
    out_.push_back(static_cast<char>(value));
}

void WireWriter::tag(int number, WireType type) {
    raw_varint(static_cast<uint64_t>(number) << 3 | static_cast<uint64_t>(type));
}

size_t WireWriter::begin_nested(int number) {
    tag(number, WireType::bytes);
    out_.push_back('\0');  // enough for the size of most messages
    return out_.size();
}

void WireWriter::end_nested(size_t start) {
    const size_t size = out_.size() - start;
    if (size < 0x80) {
        out_[start - 1] = static_cast<char>(size);
    } else {
        out_.replace(start - 1, 1, varint_of(size));
    }
}

std::string WireWriter::take_frame() {
    return with_size(std::move(out_));
}

std::string compressed_frame(std::string_view compressed_message) {
    std::string frame(kFrameHeadBytes, '\1');
    frame += compressed_message;
    return with_size(std::move(frame));
}

std::optional<Frame> take_frame(std::string_view& rest) {
    if (rest.size() < kFrameHeadBytes) return std::nullopt;
    size_t size = 0;
    for (size_t i = 1; i < kFrameHeadBytes; ++i) size = size << 8 | static_cast<uint8_t>(rest[i]);
    if (size > rest.size() - kFrameHeadBytes) return std::nullopt;
    const Frame frame = {rest[0] != 0, rest.substr(kFrameHeadBytes, size)};
    rest.remove_prefix(kFrameHeadBytes + size);
    return frame;
}

}  // namespace grape::net::server::grpc
