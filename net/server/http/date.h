// The header Date. Thread-safe.
#pragma once

#include <ctime>
#include <string_view>

namespace grape::net::server::http {

// The text is valid until the next call on this thread. The server never sets a locale, so the
// names are English.
inline std::string_view current_date() {
    thread_local time_t printed = 0;
    thread_local char text[32] = {};
    if (const time_t now = std::time(nullptr); now != printed) {
        tm parts = {};
        std::strftime(text, sizeof(text), "%a, %d %b %Y %H:%M:%S GMT", ::gmtime_r(&now, &parts));
        printed = now;
    }
    return text;
}

}  // namespace grape::net::server::http
