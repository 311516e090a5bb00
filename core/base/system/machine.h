// The cores and the memory that this process may use: those of the machine, limited by the CPU
// affinity and by the control group of a container. All defaults follow from them.
// Thread-safe: no shared state.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <string>

namespace grape::base::system {

struct Machine {
    uint32_t cores = 1;
    uint64_t memory_bytes = 0;
};

// Reads some small files at each call, because limits can change.
Machine usable_machine();

// How many files and sockets the process can have open.
uint64_t descriptors_max();
// For each cache of open files: at most a quarter of these.
inline uint32_t cached_files_max() {
    return static_cast<uint32_t>(std::min<uint64_t>(256, descriptors_max() / 4));
}
// Whether a cache may keep a descriptor that was just opened. It has the lowest free number, which
// tells whether the process uses half of its descriptors.
bool has_spare_descriptors(int opened);

// The memory that this process occupies, without mapped files. Nothing if the system does not tell.
std::optional<uint64_t> resident_bytes();

// Only on 64-bit ARM.
bool has_arm_dot_product();

// Gives the system the memory that malloc() keeps after free(), where that is possible.
void release_free_memory() noexcept;

// Applies the limits of the process's control groups (version 1 or 2) and of all their parents. A
// part of a core counts as a whole one. `root` is put before /proc and /sys.
Machine limit_by_control_groups(Machine machine, const std::string& root = {});

// Returns the first 8 KiB of a file, or an empty text if it cannot be read.
std::string read_small_file(const std::string& path);

}  // namespace grape::base::system
