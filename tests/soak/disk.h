// Disk: a simulated disk. It replays a journal, knows which changes were synced, and returns what a
// crash may leave. Not thread-safe.
#pragma once

#include "tests/integration/model/random.h"
#include "tests/soak/image.h"
#include "tests/soak/journal.h"

namespace grape::soak {

// What happens to the changes that were not synced.
enum class DiskModel : uint8_t {
    killed,     // all remain, as when only the process ends
    ordered,    // changes of names remain, data is lost
    strict,     // all are lost: POSIX promises no more
    reordered,  // any of the changes of names remain; each file keeps all of its data or none
    torn,       // any of the sectors remain; others in the new part of a file are zeros or garbage
    bit_rot     // as `ordered`; the caller then flips a bit
};
inline constexpr const char* kDiskModelNames[] = {
    "killed", "ordered", "strict POSIX", "reordered directory", "torn tail", "bit rot"};

class Disk {
  public:
    void apply(const Event& event);
    Image after_crash(DiskModel model, model::Random& random) const;
    // The numbers of all nodes that have a name, by their paths below `root`.
    std::map<std::string, size_t> nodes(const std::string& root) const;
    size_t next_node() const { return nodes_.size(); }

  private:
    using Names = std::map<std::string, size_t>;
    struct Node {
        bool is_folder = false;
        std::string synced_bytes = {}, bytes = {};
        Names synced_names = {}, names = {};
        std::vector<Event> unsynced = {};
    };
    void add_folder(size_t node, const std::string& path, DiskModel model, model::Random& random,
                    Image& out) const;
    void add_nodes(size_t node, const std::string& path, Names& out) const;
    static std::string torn_bytes(const Node& file, model::Random& random);

    std::vector<Node> nodes_ = {Node{true}};  // the first one is the root
};

}  // namespace grape::soak
