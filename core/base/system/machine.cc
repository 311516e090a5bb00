#include "core/base/system/machine.h"

#include <algorithm>
#include <charconv>
#include <filesystem>
#include <optional>
#include <string_view>

#include "core/base/system/files.h"

namespace grape::base::system {
namespace {

// Removes the text up to the first `separator`, and returns it.
std::string_view take_until(std::string_view& text, char separator) {
    const std::string_view part = text.substr(0, text.find(separator));
    text.remove_prefix(std::min(text.size(), part.size() + 1));
    return part;
}

// Returns nothing for "max" and "-1", which mean no limit.
std::optional<uint64_t> limit_in(std::string_view text) {
    uint64_t value = 0;
    std::from_chars(text.data(), text.data() + text.size(), value);
    return value == 0 ? std::nullopt : std::optional(value);
}

void limit_cores(std::string_view quota_text, std::string_view period_text, Machine& machine) {
    const std::optional<uint64_t> quota = limit_in(quota_text), period = limit_in(period_text);
    if (!quota || !period) return;
    const uint64_t cores = (*quota - 1) / *period + 1;
    machine.cores = static_cast<uint32_t>(std::min<uint64_t>(machine.cores, cores));
}

void apply_group(const std::string& folder, bool is_version_2, Machine& machine) {
    const auto read = [&folder](const char* name) { return read_small_file(folder + name); };
    if (is_version_2) {
        const std::string both = read("/cpu.max");
        std::string_view period = both;
        const std::string_view quota = take_until(period, ' ');
        limit_cores(quota, period, machine);
    } else {
        limit_cores(read("/cpu.cfs_quota_us"), read("/cpu.cfs_period_us"), machine);
    }
    const auto bytes = limit_in(read(is_version_2 ? "/memory.max" : "/memory.limit_in_bytes"));
    machine.memory_bytes = std::min(machine.memory_bytes, bytes.value_or(UINT64_MAX));
}

}  // namespace

// A line is "number:controllers:path". A container often sees its own group as the top folder,
// whatever the path says; the walk upwards ends there.
Machine limit_by_control_groups(Machine machine, const std::string& root) {
    const std::string groups = read_small_file(root + "/proc/self/cgroup");
    for (std::string_view rest = groups; !rest.empty();) {
        std::string_view path = take_until(rest, '\n');
        take_until(path, ':');
        const std::string controllers(take_until(path, ':'));
        const std::string list = "," + controllers + ",";
        if (!controllers.empty() && !list.contains(",cpu,") && !list.contains(",memory,")) {
            continue;
        }
        const std::string top = root + "/sys/fs/cgroup/" + controllers;
        for (; path.size() > 1 && path.front() == '/'; path = path.substr(0, path.rfind('/'))) {
            apply_group(top + std::string(path), controllers.empty(), machine);
        }
        apply_group(top, controllers.empty(), machine);
    }
    return machine;
}

std::string read_small_file(const std::string& path) {
    std::string text(8192, '\0');
    Handle file = kNoHandle;
    size_t size = 0;
    if (open({kNoHandle, path.c_str()}, Access::read_following, file) != 0) return {};
    read(file, 0, {reinterpret_cast<uint8_t*>(text.data()), text.size()}, size);
    close(file);
    text.resize(size);
    return text;
}

int temporary_folder(std::string& out) {
    std::error_code error;
    const std::u8string path = std::filesystem::temp_directory_path(error).u8string();
    out.assign(path.begin(), path.end());
    return error.default_error_condition().value();
}

}  // namespace grape::base::system
