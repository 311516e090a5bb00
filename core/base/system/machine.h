// The cores and the memory that this process may use: those of the machine, limited by the CPU
// affinity and by the control group of a container. All defaults follow from them.
// Thread-safe: no shared state.
#pragma once

#include <cstdint>
#include <string>

namespace grape::base::system {

struct Machine {
    uint32_t cores = 1;
    uint64_t memory_bytes = 0;
};

// Reads some small files at each call, because limits can change.
Machine usable_machine();

// Gives the system the memory that malloc() keeps after free(), where that is possible.
void release_free_memory() noexcept;

// Applies the limits of the process's control groups (version 1 or 2) and of all their parents. A
// part of a core counts as a whole one. `root` is put before /proc and /sys.
Machine limit_by_control_groups(Machine machine, const std::string& root = {});

}  // namespace grape::base::system
