// Replaces libcurl in the server of the wheel: each function loads the system's libcurl and calls
// it. The server then starts without libcurl, and trusts the certificates of the system. If libcurl
// is missing, a transfer fails with a message that says so. Thread-safe.
#include <curl/curl.h>

#include <cstdarg>

#include "core/base/system/process.h"

namespace {

constexpr unsigned kOldestCurl = CURL_VERSION_BITS(7, 85, 0);  // for CURLOPT_PROTOCOLS_STR
constexpr CURLcode kNoCurl = CURLE_NOT_BUILT_IN;

// The handle and the list without libcurl. Null would mean that there is no memory.
curl_slist placeholder = {};

void* load_curl() {
    void* const library = grape::base::system::load_library("libcurl.so.4");
    if (library == nullptr) return nullptr;
    const auto version = reinterpret_cast<decltype(&curl_version_info)>(
        grape::base::system::find_function(library, "curl_version_info"));
    const bool fits = version != nullptr && version(CURLVERSION_FIRST)->version_num >= kOldestCurl;
    return fits ? library : nullptr;
}

// Returns null without a suitable libcurl.
void* find_in_curl(const char* name) {
    static void* const library = load_curl();
    return library != nullptr ? grape::base::system::find_function(library, name) : nullptr;
}

}  // namespace

#define GRAPE_SYSTEM_CURL(name) reinterpret_cast<decltype(&(name))>(find_in_curl(#name))

CURL* curl_easy_init() {
    const auto function = GRAPE_SYSTEM_CURL(curl_easy_init);
    return function != nullptr ? function() : &placeholder;
}

void curl_easy_cleanup(CURL* curl) {
    if (const auto function = GRAPE_SYSTEM_CURL(curl_easy_cleanup)) function(curl);
}

// curl.h defines macros with the names of the two variadic functions.
#undef curl_easy_setopt
#undef curl_easy_getinfo

CURLcode curl_easy_setopt(CURL* curl, CURLoption option, ...) {
    const auto function = GRAPE_SYSTEM_CURL(curl_easy_setopt);
    if (function == nullptr) return kNoCurl;
    // The number of an option gives the type of its value.
    const int number = option;
    va_list rest;
    va_start(rest, option);
    CURLcode result = CURLE_OK;
    if (number < CURLOPTTYPE_OBJECTPOINT) {
        const long value = va_arg(rest, long);
        result = function(curl, option, value);
    } else if (number >= CURLOPTTYPE_OFF_T && number < CURLOPTTYPE_BLOB) {
        const curl_off_t value = va_arg(rest, curl_off_t);
        result = function(curl, option, value);
    } else {
        result = function(curl, option, va_arg(rest, void*));
    }
    va_end(rest);
    return result;
}

CURLcode curl_easy_getinfo(CURL* curl, CURLINFO info, ...) {
    const auto function = GRAPE_SYSTEM_CURL(curl_easy_getinfo);
    if (function == nullptr) return kNoCurl;
    va_list rest;
    va_start(rest, info);
    const CURLcode result = function(curl, info, va_arg(rest, void*));
    va_end(rest);
    return result;
}

CURLcode curl_easy_perform(CURL* curl) {
    const auto function = GRAPE_SYSTEM_CURL(curl_easy_perform);
    return function != nullptr ? function(curl) : kNoCurl;
}

CURLHcode curl_easy_header(CURL* easy, const char* name, size_t index, unsigned int origin,
                           int request, curl_header** hout) {
    const auto function = GRAPE_SYSTEM_CURL(curl_easy_header);
    return function != nullptr ? function(easy, name, index, origin, request, hout)
                               : CURLHE_NOT_BUILT_IN;
}

const char* curl_easy_strerror(CURLcode code) {
    const auto function = GRAPE_SYSTEM_CURL(curl_easy_strerror);
    return function != nullptr ? function(code)
                               : "install libcurl 7.85 or later, then restart the server";
}

curl_slist* curl_slist_append(curl_slist* list, const char* data) {
    const auto function = GRAPE_SYSTEM_CURL(curl_slist_append);
    return function != nullptr ? function(list, data) : &placeholder;
}

void curl_slist_free_all(curl_slist* list) {
    if (const auto function = GRAPE_SYSTEM_CURL(curl_slist_free_all)) function(list);
}
