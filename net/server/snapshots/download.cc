#include "net/server/snapshots/download.h"

#include <curl/curl.h>

#include <algorithm>
#include <memory>

#include "core/base/nomem.h"

namespace grape::net::server::snapshots {

using base::Status;

namespace {

struct Receiver {
    const Sink& sink;
    Status status = {};

    static size_t receive(char* data, size_t, size_t size, void* receiver) {
        auto& self = *static_cast<Receiver*>(receiver);
        self.status = base::catch_nomem([&] { return self.sink({data, size}); });
        return self.status.ok() ? size : 0;
    }
};

}  // namespace

Status download(const std::string& url, const std::string& api_key, const Sink& sink) {
    if (std::ranges::any_of(api_key, [](unsigned char each) { return each < ' '; })) {
        return Status::make_invalid("api_key: must not contain control characters");
    }
    const std::unique_ptr<curl_slist, void (*)(curl_slist*)> headers(
        curl_slist_append(nullptr, ("api-key: " + api_key).c_str()), curl_slist_free_all);
    const std::unique_ptr<CURL, void (*)(CURL*)> handle(curl_easy_init(), curl_easy_cleanup);
    if (handle == nullptr || headers == nullptr)
        return Status::make_nomem("download: not enough memory");
    Receiver receiver{sink};
    CURLcode result = CURLE_OK;
    const auto set = [&](CURLoption option, auto value) {
        if (result == CURLE_OK) result = curl_easy_setopt(handle.get(), option, value);
    };
    set(CURLOPT_URL, url.c_str());
    set(CURLOPT_PROTOCOLS_STR, "http,https");
    set(CURLOPT_REDIR_PROTOCOLS_STR, "http,https");
    // After a redirection, the key would be sent to another host.
    api_key.empty() ? set(CURLOPT_FOLLOWLOCATION, 1L) : set(CURLOPT_HTTPHEADER, headers.get());
    set(CURLOPT_MAXREDIRS, 10L);
    set(CURLOPT_FAILONERROR, 1L);
    set(CURLOPT_NOSIGNAL, 1L);
    set(CURLOPT_CONNECTTIMEOUT, 30L);
    set(CURLOPT_LOW_SPEED_LIMIT, 8192L);  // bytes per second, as for clients
    set(CURLOPT_LOW_SPEED_TIME, 30L);
    set(CURLOPT_WRITEFUNCTION, &Receiver::receive);
    set(CURLOPT_WRITEDATA, &receiver);
    if (result == CURLE_OK) result = curl_easy_perform(handle.get());
    GRAPE_TRY(receiver.status);
    long http_status = 0;
    curl_easy_getinfo(handle.get(), CURLINFO_RESPONSE_CODE, &http_status);
    if (http_status >= 300)
        return Status::make_invalid("location: the download failed with status ", http_status);
    if (result == CURLE_OK) return {};
    return Status::make_invalid("location: the download failed: ", curl_easy_strerror(result));
}

}  // namespace grape::net::server::snapshots
