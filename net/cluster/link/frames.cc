#include "net/cluster/link/frames.h"

#include <zstd.h>

#include <utility>

#include "core/base/checksum.h"

namespace grape::net::cluster::link {

using base::Result;
using base::Status;

namespace {

// The stored size, the size after decompression or 0, and the checksum.
constexpr size_t kHeaderBytes = 16;
constexpr size_t kFrameBytesMax = kDataBytesMax + (16u << 20);
// Larger frames would keep the loop from its other connections for too long.
constexpr size_t kCompressedBytesMin = 4096, kCompressedBytesMax = 4u << 20;
constexpr int kCompressionLevel = -1;  // passes over vectors almost as fast as a copy

uint64_t checksum_of(std::string_view sizes, std::string_view body, uint64_t number) {
    return base::checksum(body, base::checksum(sizes, number));
}

size_t data_bytes(const raft::Data& data) {
    return data == nullptr ? 0 : data->size();
}

}  // namespace

std::string FrameWriter::write(const Frame& frame) {
    std::string body = encode_frame(frame);
    size_t plain_size = 0;
    if (body.size() >= kCompressedBytesMin && body.size() <= kCompressedBytesMax) {
        std::string packed(body.size() - body.size() / 8, '\0');  // a smaller gain does not pay
        const size_t size = ZSTD_compress(packed.data(), packed.size(), body.data(), body.size(),
                                          kCompressionLevel);
        if (ZSTD_isError(size) == 0) {
            packed.resize(size);
            plain_size = std::exchange(body, std::move(packed)).size();
        }
    }
    std::string out;
    base::append_le(out, static_cast<uint32_t>(body.size()));
    base::append_le(out, static_cast<uint32_t>(plain_size));
    base::append_le(out, checksum_of(out, body, count_++));
    return out += body;
}

Result<std::optional<Frame>> FrameReader::next() {
    base::ByteReader in(std::string_view(input_).substr(used_));
    const size_t size = in.le<uint32_t>(), plain_size = in.le<uint32_t>();
    if (size > kFrameBytesMax || plain_size > kFrameBytesMax)
        return Status::make_limit("a frame is too large");
    const uint64_t checksum = in.le<uint64_t>();
    const std::string_view body = in.bytes(size);
    if (!in.ok()) {
        if (used_ != 0) input_ = input_.substr(std::exchange(used_, 0));
        return std::optional<Frame>();
    }
    if (checksum != checksum_of({input_.data() + used_, 8}, body, count_++))
        return Status::make_corrupt("a frame has a wrong checksum");
    used_ += kHeaderBytes + size;
    std::string plain = plain_size == 0 ? std::string(body) : std::string(plain_size, '\0');
    if (plain_size != 0 &&
        ZSTD_decompress(plain.data(), plain_size, body.data(), size) != plain_size)
        return Status::make_corrupt("a frame cannot be decompressed");
    GRAPE_ASSIGN(Frame frame, decode_frame(plain));
    return std::optional(std::move(frame));
}

size_t size_of(const Message& message) {
    size_t bytes = 128;
    if (const auto* group = std::get_if<GroupMessage>(&message)) {
        for (const raft::Entry& each : group->message.entries) bytes += each.bytes();
        return bytes + data_bytes(group->catalogue);
    }
    if (const auto* attempt = std::get_if<Attempt>(&message))
        return bytes + data_bytes(attempt->request);
    if (const auto* answer = std::get_if<Answer>(&message))
        return bytes + data_bytes(answer->result);
    return bytes * (1 + std::get<Report>(message).replicas.size());
}

}  // namespace grape::net::cluster::link
