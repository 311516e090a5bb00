#include "capi/options.h"

#include "capi/guard.h"
#include "capi/remote/url.h"
#include "core/base/file.h"
#include "core/base/limits.h"
#include "core/base/utf8.h"

namespace grape::capi {
namespace {

using base::Status;

constexpr uint64_t kFlags = GRAPE_OPEN_MUST_EXIST | GRAPE_OPEN_IN_MEMORY |
                            GRAPE_OPEN_NO_BACKGROUND | GRAPE_OPEN_NO_AUTOMATIC_INDEXES |
                            GRAPE_OPEN_SHARED | GRAPE_OPEN_WARM_UP | GRAPE_OPEN_READ_ONLY |
                            GRAPE_OPEN_LOW_PRIORITY;

Status check_limit(uint32_t value, uint64_t max, std::string_view field) {
    if (value <= max) return {};
    return Status::make_limit("options.", field, ": ", value, " is too large (maximum ", max, ")");
}

}  // namespace

Status check_path(const char* path) {
    if (path == nullptr) return null_argument("path");
    if (*path == '\0') return Status::make_invalid("path: must not be empty");
    return base::is_utf8(path) ? Status() : Status::make_invalid("path: not UTF-8");
}

Status check_directory(const char* path) {
    GRAPE_TRY(check_path(path));
    if (!remote::is_url(path)) return {};
    return Status::make_invalid("path: must be a directory of this machine, not a URL");
}

base::Result<std::string> absolute_path(const char* path) {
    std::string absolute;
    if (const int error = base::system::absolute_path(path, absolute))
        return base::errno_status(error, "working directory", path);
    return absolute;
}

base::Result<std::string> absolute_place(const char* place) {
    const std::string_view text = place;
    const bool has_scheme = text.substr(0, text.find('?')).find("://") != text.npos;
    return has_scheme ? std::string(text) : absolute_path(place);
}

base::Result<std::string> read_key(const char* key) {
    constexpr std::string_view kFile = "file:";
    if (key == nullptr) return std::string();
    if (*key == '\0') return Status::make_invalid("key: must not be empty");
    if (!std::string_view(key).starts_with(kFile)) return std::string(key);
    GRAPE_TRY(check_path(key + kFile.size()).within("key"));
    GRAPE_ASSIGN(const std::string path, absolute_path(key + kFile.size()));
    return base::cat(kFile, path);
}

Status check_options(const grape_open_options* given, const grape_open_options& copy) {
    if (given == nullptr) return {};
    GRAPE_TRY(check_size(*given, "grape_open_options"));
    if (copy.api_version > GRAPE_API_VERSION) {
        return Status::make_unsupported("options.api_version: the program needs Grape ",
                                        copy.api_version >> 16, ".", copy.api_version & 0xFFFF,
                                        " or later, but this library is " GRAPE_VERSION_STRING);
    }
    if ((copy.flags & ~kFlags) != 0) {
        return Status::make_unsupported("options.flags: ", copy.flags & ~kFlags,
                                        " is not supported by this version");
    }
    if (copy.durability < 0 || copy.durability > GRAPE_DURABILITY_NONE) {
        return Status::make_invalid("options.durability: ", copy.durability,
                                    " is not one of the GRAPE_DURABILITY_... values");
    }
    namespace limits = base::limits;
    GRAPE_TRY(check_limit(copy.group_delay_ms, limits::group_delay_ms_max, "group_delay_ms"));
    GRAPE_TRY(
        check_limit(copy.submit_threads_max, limits::submit_threads_max, "submit_threads_max"));
    return check_limit(copy.submit_waiting_max, limits::submit_waiting_max, "submit_waiting_max");
}

}  // namespace grape::capi

void grape_open_options_init(grape_open_options* options, uint32_t struct_size) noexcept {
    grape::capi::init_options(options, struct_size, GRAPE_OPEN_OPTIONS_INIT);
}
