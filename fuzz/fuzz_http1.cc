// Sends the input to the server's HTTP/1.1.
#include "fuzz/http_client.h"

GRAPE_FUZZ_TARGET(http1)(const uint8_t* data, size_t size) {
    grape::fuzz::talk_http("", {reinterpret_cast<const char*>(data), size});
    return 0;
}
