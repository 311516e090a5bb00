#include "tests/soak/disk.h"

#include <algorithm>

namespace grape::soak {
namespace {

constexpr size_t kSectorBytes = 512;

void change_names(std::map<std::string, size_t>& names, const Event& event) {
    const bool is_rename = event.kind == Event::Kind::rename;
    if (is_rename || event.kind == Event::Kind::remove) names.erase(event.name);
    if (event.kind != Event::Kind::remove)
        names[is_rename ? event.new_name : event.name] = event.node;
}

void change_bytes(std::string& bytes, const Event& event) {
    const auto offset = static_cast<size_t>(event.number);
    if (event.kind == Event::Kind::truncate) return bytes.resize(offset);
    bytes.resize(std::max(bytes.size(), offset + event.bytes.size()));
    bytes.replace(offset, event.bytes.size(), event.bytes);
}

}  // namespace

void Disk::apply(const Event& event) {
    if (event.kind <= Event::Kind::make_folder) {
        nodes_.resize(event.node + 1);
        nodes_.back().is_folder = event.kind == Event::Kind::make_folder;
    }
    if (event.kind <= Event::Kind::remove) {
        change_names(nodes_[event.folder].names, event);
        nodes_[event.folder].unsynced.push_back(event);
    } else if (event.kind <= Event::Kind::truncate) {
        change_bytes(nodes_[event.node].bytes, event);
        nodes_[event.node].unsynced.push_back(event);
    } else if (event.kind == Event::Kind::sync) {
        Node& node = nodes_[event.node];
        node.synced_bytes = node.bytes;
        node.synced_names = node.names;
        node.unsynced.clear();
    }
}

// A sector is written completely or not at all, and its synced bytes are never destroyed
// (docs/formats/store_files.md, "Assumption about disks").
std::string Disk::torn_bytes(const Node& file, model::Random& random) {
    std::string out = file.synced_bytes;
    if (file.unsynced.empty()) return out;
    const size_t old_size = out.size(), size = file.bytes.size();
    const bool is_size_torn = size > old_size && random.chance(50);
    out.resize(is_size_torn ? random.between(old_size, size) : random.chance(70) ? size : old_size);
    const bool has_garbage = random.chance(30);
    const uint64_t percent = random.pick<uint64_t>({30, 60, 90});
    for (size_t at = 0; at < std::min(out.size(), size); at += kSectorBytes) {
        const size_t end = std::min({at + kSectorBytes, out.size(), size});
        if (random.below(100) < percent) {
            out.replace(at, end - at, file.bytes, at, end - at);
        } else if (has_garbage) {
            uint64_t noise = random.bits();
            for (size_t i = std::max(at, old_size); i < end; ++i) {
                noise = noise * 6364136223846793005u + 1;
                out[i] = static_cast<char>(noise >> 56);
            }
        }
    }
    return out;
}

void Disk::add_folder(size_t node, const std::string& path, DiskModel model, model::Random& random,
                      Image& out) const {
    const Node& folder = nodes_[node];
    Names names = folder.synced_names;
    for (const Event& event : folder.unsynced) {
        const bool remains =
            model == DiskModel::reordered ? random.chance(50) : model != DiskModel::strict;
        if (remains) change_names(names, event);
    }
    for (const auto& [name, number] : names) {
        const Node& each = nodes_[number];
        if (each.is_folder) {
            out[path + name + "/"];
            add_folder(number, path + name + "/", model, random, out);
        } else if (model == DiskModel::torn) {
            out[path + name] = torn_bytes(each, random);
        } else {
            const bool has_all =
                model == DiskModel::killed || (model == DiskModel::reordered && random.chance(50));
            out[path + name] = has_all ? each.bytes : each.synced_bytes;
        }
    }
}

Image Disk::after_crash(DiskModel model, model::Random& random) const {
    Image out;
    add_folder(0, "", model, random, out);
    return out;
}

void Disk::add_nodes(size_t node, const std::string& path, Names& out) const {
    out[path] = node;
    for (const auto& [name, number] : nodes_[node].names) add_nodes(number, path + "/" + name, out);
}

std::map<std::string, size_t> Disk::nodes(const std::string& root) const {
    Names out;
    add_nodes(0, root, out);
    return out;
}

}  // namespace grape::soak
