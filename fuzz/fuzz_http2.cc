// Sends the input to the server's HTTP/2, as the frames after the preface.
#include "fuzz/http_client.h"

GRAPE_FUZZ_TARGET(http2)(const uint8_t* data, size_t size) {
    grape::fuzz::talk_http("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n",
                           {reinterpret_cast<const char*>(data), size});
    return 0;
}
