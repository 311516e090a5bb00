// Decodes arbitrary bytes as everything that a node gets from other nodes: a stream of frames, one
// frame, a request for a shard, its reply, and a catalogue. An accepted frame or catalogue must be
// accepted again after it was encoded, and must then keep its bytes.
#include <string>
#include <string_view>

#include "fuzz/target.h"
#include "net/cluster/commands.h"
#include "net/cluster/host/shard_codec.h"
#include "net/cluster/link/frames.h"

namespace {

namespace cluster = grape::net::cluster;
namespace host = cluster::host;
using cluster::link::Frame;
using cluster::link::FrameReader;

void check_round_trip(const std::string& bytes, const auto& decode, const auto& encode) {
    const auto first = decode(bytes);
    if (!first.ok()) return;
    const std::string encoded = encode(*first);
    const auto second = decode(encoded);
    fuzz_check(second.ok() && encode(*second) == encoded);
}

// Returns the number of frames before the end or the first error.
size_t count_frames(std::string_view bytes, size_t piece_bytes) {
    FrameReader reader;
    size_t count = 0;
    for (size_t at = 0; at < bytes.size(); at += piece_bytes) {
        reader.add(bytes.substr(at, piece_bytes));
        for (;; ++count) {
            const auto frame = reader.next();
            if (!frame.ok()) return count;
            if (!*frame) break;
        }
    }
    return count;
}

// A fuzzer cannot guess checksums, so this makes a valid stream. A repeated frame must end it.
void check_stream(const std::string& bytes) {
    const Frame frame = {.question = std::make_shared<const std::string>(bytes)};
    cluster::link::FrameWriter writer;
    const std::string first = writer.write(frame), second = writer.write(frame);
    fuzz_check(count_frames(first + second + first + second, 7) == 2);
}

}  // namespace

GRAPE_FUZZ_TARGET(peer)(const uint8_t* data, size_t size) {
    const std::string bytes(reinterpret_cast<const char*>(data), size);
    fuzz_check(count_frames(bytes, size) == count_frames(bytes, 5));
    check_stream(bytes);
    check_round_trip(bytes, cluster::link::decode_frame, cluster::link::encode_frame);
    check_round_trip(bytes, cluster::decode_catalogue, cluster::encode_catalogue);
    // These may lack members without a valid default, such as an id, so they cannot be encoded.
    static_cast<void>(host::decode_request(bytes));
    static_cast<void>(host::decode_reply(bytes));
    return 0;
}
