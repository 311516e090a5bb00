#include "core/http_client/curl.h"

#include <optional>
#include <type_traits>

#include "core/base/system/process.h"

namespace grape::http_client::curl {
namespace {

struct VersionInfo {
    int age;
    const char* text;
    unsigned number;
};

std::optional<Library> read_functions(void* file) {
    bool is_whole = true;
    const auto find = [&](auto& function, const char* name) {
        using Function = std::remove_reference_t<decltype(function)>;
        function = reinterpret_cast<Function>(base::system::find_function(file, name));
        is_whole = is_whole && function != nullptr;
    };
    Library out = {};
    int (*global_init)(long) = nullptr;
    const VersionInfo* (*version_info)(int) = nullptr;
    find(global_init, "curl_global_init");
    find(version_info, "curl_version_info");
    find(out.easy_init, "curl_easy_init");
    find(out.easy_reset, "curl_easy_reset");
    find(out.easy_cleanup, "curl_easy_cleanup");
    find(out.easy_setopt, "curl_easy_setopt");
    find(out.easy_getinfo, "curl_easy_getinfo");
    find(out.easy_strerror, "curl_easy_strerror");
    find(out.multi_init, "curl_multi_init");
    find(out.multi_cleanup, "curl_multi_cleanup");
    find(out.multi_setopt, "curl_multi_setopt");
    find(out.multi_add_handle, "curl_multi_add_handle");
    find(out.multi_remove_handle, "curl_multi_remove_handle");
    find(out.multi_perform, "curl_multi_perform");
    find(out.multi_poll, "curl_multi_poll");
    find(out.multi_info_read, "curl_multi_info_read");
    constexpr long kInitAll = 3;
    if (!is_whole || global_init(kInitAll) != 0) return std::nullopt;
    out.version = version_info(0)->number;
    return out;
}

std::optional<Library> load() {
    for (const char* name : {"libcurl.so.4", "libcurl-gnutls.so.4", "libcurl.4.dylib",
                             "libcurl.dll", "libcurl-x64.dll", "libcurl-4.dll"}) {
        void* const file = base::system::load_library(name);
        if (auto found = file != nullptr ? read_functions(file) : std::nullopt) return found;
    }
    return std::nullopt;
}

}  // namespace

const Library* library() {
    static const std::optional<Library> loaded = load();
    return loaded ? &*loaded : nullptr;
}

}  // namespace grape::http_client::curl
