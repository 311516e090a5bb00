#include "tools/grape/documents/vacant_folders.h"

#include <algorithm>

namespace grape::cli::documents {

VacantFolders::VacantFolders(const Listing& listing) {
    for (const std::string& path : listing.folders) folders_.try_emplace(path);
    for (const std::string& path : listing.documents) count(path, &Counts::documents);
}

void VacantFolders::add(const std::string& path, Fate fate) {
    if (fate == Fate::stays) count(path, &Counts::stayed);
    if (fate == Fate::left_out) count(path, &Counts::left_out);
    if (fate == Fate::gone) count(path, &Counts::gone);
}

void VacantFolders::count(std::string path, size_t Counts::*member) {
    for (size_t end = path.rfind('/'); end != std::string::npos; end = path.rfind('/')) {
        path.resize(end);
        const auto folder = folders_.find(path);
        if (folder != folders_.end()) ++(folder->second.*member);
    }
}

std::vector<VacantFolders::Folder> VacantFolders::find() const {
    // A mount point may have a few files of its own, such as a README.
    constexpr size_t kLostPerDocument = 10;
    std::vector<Folder> out;
    for (const auto& [path, counts] : folders_) {
        // It is usual to exclude a subfolder, or to delete its only file.
        const bool is_root = path == folders_.begin()->first;
        const size_t lost = is_root ? counts.gone + counts.left_out : counts.gone;
        if (counts.stayed != 0 || lost <= kLostPerDocument * counts.documents ||
            (lost == 1 && !is_root))
            continue;
        const auto is_above = [&inner = path](const Folder& each) {
            return inner.starts_with(each.path + '/');
        };
        if (std::ranges::none_of(out, is_above)) out.push_back({path, lost});
    }
    return out;
}

}  // namespace grape::cli::documents
