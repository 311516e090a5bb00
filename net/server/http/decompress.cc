#include "net/server/http/decompress.h"

#define ZLIB_CONST
#include <zlib.h>

#include <memory>

namespace grape::net::server::http {

using base::Status;

base::Result<std::string> decompress(std::string_view encoding, std::string_view input,
                                     uint64_t bytes_max) {
    if (encoding != "gzip" && encoding != "deflate") {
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

}  // namespace grape::net::server::http
