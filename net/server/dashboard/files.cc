#include "net/server/dashboard/files.h"

#include <filesystem>
#include <fstream>
#include <iterator>

#include "core/rest/url.h"

namespace grape::net::server::dashboard {

// Returns the files of this folder that meson.build embeds, by name. See own_files.cc.in.
std::map<std::string, std::string, std::less<>> own_files();

namespace {

constexpr std::string_view kRoot = "/dashboard";
constexpr uint64_t kDirectoryBytesMax = 128u << 20;
constexpr std::pair<std::string_view, std::string_view> kTypes[] = {
    {".html", "text/html; charset=utf-8"},
    {".css", "text/css"},
    {".js", "text/javascript"},
    {".json", "application/json"},
    {".svg", "image/svg+xml"},
    {".png", "image/png"},
    {".ico", "image/x-icon"},
    {".wasm", "application/wasm"}};

std::string_view type_of(std::string_view name) {
    for (const auto& [suffix, type] : kTypes) {
        if (name.ends_with(suffix)) return type;
    }
    return "application/octet-stream";
}

}  // namespace

base::Status Files::load(const std::string& directory) {
    is_own_ = directory.empty();
    if (is_own_) {
        contents_ = own_files();
        return {};
    }
    try {
        uint64_t bytes = 0;
        for (const auto& entry : std::filesystem::recursive_directory_iterator(directory)) {
            if (entry.is_symlink() || !entry.is_regular_file()) continue;
            if ((bytes += entry.file_size()) > kDirectoryBytesMax) {
                return base::Status::make_limit(directory, ": is too large (maximum ",
                                                kDirectoryBytesMax, " bytes)");
            }
            std::ifstream file(entry.path(), std::ios::binary);
            if (!file) return base::Status::make_io(entry.path().string(), ": cannot be read");
            contents_[entry.path().lexically_relative(directory)].assign(
                std::istreambuf_iterator<char>(file), {});
        }
    } catch (const std::filesystem::filesystem_error& error) {
        return base::Status::make_io(directory, ": ", error.code().message());
    }
    return {};
}

std::optional<http::Response> Files::find(std::string_view path) const {
    if (!path.starts_with(kRoot)) return std::nullopt;
    path.remove_prefix(kRoot.size());
    if (!path.empty() && path.front() != '/') return std::nullopt;
    const auto found =
        contents_.find(path.size() <= 1 ? "index.html" : rest::decode_percent(path.substr(1)));
    if (found == contents_.end()) return std::nullopt;
    const char* policy = is_own_ ? "default-src 'self'; img-src data:; frame-ancestors 'none'"
                                 : "frame-ancestors 'none'";
    return http::Response{200,
                          {{"content-type", std::string(type_of(found->first))},
                           {"content-security-policy", policy},
                           {"x-content-type-options", "nosniff"}},
                          {},
                          {},
                          found->second};
}

}  // namespace grape::net::server::dashboard
