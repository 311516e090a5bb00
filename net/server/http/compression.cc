#include "net/server/http/compression.h"

#define ZLIB_CONST
#include <zlib.h>

#include <memory>

#include "core/base/split.h"
#include "net/server/http/message.h"

namespace grape::net::server::http {

using base::Status;

base::Result<std::string> decompress(std::string_view encoding, std::string_view input,
                                     uint64_t bytes_max) {
    if (!is_token(encoding, "gzip") && !is_token(encoding, "deflate")) {
        return Status::make_unsupported("body: the compression must be gzip or deflate");
    }
    constexpr int kDetectFormat = 32;
    z_stream stream = {};
    if (inflateInit2(&stream, MAX_WBITS + kDetectFormat) != Z_OK) {
        return Status::make_nomem("body: not enough memory to decompress it");
    }
    const std::unique_ptr<z_stream, int (*)(z_stream*)> end(&stream, inflateEnd);
    stream.next_in = reinterpret_cast<const Bytef*>(input.data());
    stream.avail_in = static_cast<uInt>(input.size());
    std::string out;
    int result = Z_OK;
    while (result == Z_OK) {
        char part[16384];
        stream.next_out = reinterpret_cast<Bytef*>(part);
        stream.avail_out = sizeof(part);
        result = inflate(&stream, Z_NO_FLUSH);
        if (stream.total_out > bytes_max) return Status::make_limit("body: is too large");
        out.append(part, sizeof(part) - stream.avail_out);
    }
    if (result == Z_STREAM_END && stream.avail_in == 0) return out;
    return Status::make_invalid("body: is not valid ", encoding, " data");
}

bool accepts_gzip(std::string_view accepted) {
    bool accepts_others = false;
    while (!accepted.empty()) {
        std::string_view weight = base::take_until(',', accepted);
        const std::string_view name = base::take_until(';', weight);
        const bool is_wanted = weight.empty() || weight.find_first_of("123456789") != weight.npos;
        if (is_token(name, "gzip")) return is_wanted;
        if (is_token(name, "*")) accepts_others = is_wanted;
    }
    return accepts_others;
}

// The fastest level, because a fast network sends more bytes in a second than zlib can compress.
std::optional<std::string> gzip(std::string_view input) {
    constexpr size_t kBytesMin = 2048;
    constexpr int kGzipFormat = 16, kMemoryLevel = 7;
    if (input.size() < kBytesMin || input.size() > UINT32_MAX) return std::nullopt;
    z_stream stream = {};
    if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, MAX_WBITS + kGzipFormat, kMemoryLevel,
                     Z_DEFAULT_STRATEGY) != Z_OK)
        return std::nullopt;
    const std::unique_ptr<z_stream, int (*)(z_stream*)> end(&stream, deflateEnd);
    stream.next_in = reinterpret_cast<const Bytef*>(input.data());
    stream.avail_in = static_cast<uInt>(input.size());
    std::string out;
    int result = Z_OK;
    while (result == Z_OK && out.size() < input.size()) {
        char part[16384];
        stream.next_out = reinterpret_cast<Bytef*>(part);
        stream.avail_out = sizeof(part);
        result = deflate(&stream, Z_FINISH);
        out.append(part, sizeof(part) - stream.avail_out);
    }
    if (result != Z_STREAM_END || out.size() >= input.size()) return std::nullopt;
    return out;
}

}  // namespace grape::net::server::http
