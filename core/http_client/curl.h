// The part of libcurl's binary interface that Grape uses. It is declared here and loaded at its
// first use, so that neither the build nor a program without networks needs libcurl. A test
// compares the numbers with libcurl's header. Thread-safe.
#pragma once

#include <cstddef>
#include <cstdint>

namespace grape::http_client::curl {

// clang-format off
#define GRAPE_CURL_OPTIONS(X)                                                                      \
    X(ACCEPT_ENCODING, 10102) X(CAINFO, 10065) X(CAPATH, 10097)                                    \
    X(CONNECTTIMEOUT_MS, 156) X(CUSTOMREQUEST, 10036) X(FOLLOWLOCATION, 52) X(HEADERDATA, 10029)   \
    X(HEADERFUNCTION, 20079) X(HTTPHEADER, 10023) X(LOW_SPEED_LIMIT, 19) X(LOW_SPEED_TIME, 20)     \
    X(MAXREDIRS, 68) X(NOPROXY, 10177) X(NOSIGNAL, 99) X(POSTFIELDS, 10015)                        \
    X(POSTFIELDSIZE_LARGE, 30120) X(PROTOCOLS, 181) X(REDIR_PROTOCOLS, 182) X(SSLCERT, 10025)      \
    X(SSLKEY, 10087) X(TCP_KEEPALIVE, 213) X(TIMEOUT_MS, 155) X(URL, 10002)                        \
    X(WRITEDATA, 10001) X(WRITEFUNCTION, 20011) X(PREREQFUNCTION, 20312) X(PREREQDATA, 10313) \
    X(UPLOAD_BUFFERSIZE, 280)
#define GRAPE_CURL_INFOS(X)                                                                        \
    X(NUM_CONNECTS, 0x20001A) X(REQUEST_SIZE, 0x20000C) X(RESPONSE_CODE, 0x200002)                 \
    X(RETRY_AFTER, 0x600039)
// clang-format on

#define GRAPE_CURL_ENUMERATOR(name, number) name = (number),
enum class Option : int { GRAPE_CURL_OPTIONS(GRAPE_CURL_ENUMERATOR) };
enum class Info : int { GRAPE_CURL_INFOS(GRAPE_CURL_ENUMERATOR) };
#undef GRAPE_CURL_ENUMERATOR

inline constexpr long kHttpAndHttps = 3;
inline constexpr int kOutOfMemory = 27;
inline constexpr int kMultiMaxConnects = 6;

struct Easy;
struct Multi;
struct List {
    const char* data;
    List* next;
};
struct Message {
    int kind;
    Easy* easy;
    union {
        void* whatever;
        int result;
    };
};

struct Library {
    // 0xXXYYZZ for version X.Y.Z.
    unsigned version;
    Easy* (*easy_init)();
    void (*easy_reset)(Easy*);
    void (*easy_cleanup)(Easy*);
    int (*easy_setopt)(Easy*, Option, ...);
    int (*easy_getinfo)(Easy*, Info, ...);
    const char* (*easy_strerror)(int);
    Multi* (*multi_init)();
    int (*multi_cleanup)(Multi*);
    int (*multi_setopt)(Multi*, int option, ...);
    int (*multi_add_handle)(Multi*, Easy*);
    int (*multi_remove_handle)(Multi*, Easy*);
    int (*multi_perform)(Multi*, int* running);
    int (*multi_poll)(Multi*, void* more, unsigned more_count, int timeout_ms, int* ready);
    Message* (*multi_info_read)(Multi*, int* left);
};

// Returns null if the system has no libcurl of version 7.66 or later.
const Library* library();

}  // namespace grape::http_client::curl
