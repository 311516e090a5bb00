// Records the changes of files and folders that this process makes. The linker redirects the calls
// of libc to journal.cc (`--wrap`). Thread-safe.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

namespace grape::soak {

// Files and folders are nodes, which keep their numbers when they are renamed.
struct Event {
    enum class Kind : uint8_t {
        create,
        make_folder,
        rename,
        remove,
        write,
        truncate,
        sync,
        acknowledged,  // all commits up to `number` were acknowledged
        durable        // the same, and they were promised to be on disk
    };
    Kind kind = Kind::sync;
    size_t node = 0;
    size_t folder = 0;    // of changes of names
    uint64_t number = 0;  // an offset, a size or a commit
    std::string name = {}, new_name = {}, bytes = {};
};

// Starts to record. `nodes` has the numbers of the existing files and folders by their paths;
// others are ignored. New ones get the numbers from `next_node` on.
void start_journal(const std::map<std::string, size_t>& nodes, size_t next_node);
void mark_commit(Event::Kind kind, uint64_t commit);
std::vector<Event> stop_journal();

}  // namespace grape::soak
