// permissions.h for Linux, Android and Apple's systems.
#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>
#ifdef __linux__
#include <sys/xattr.h>
#endif

#include <algorithm>
#include <optional>
#include <string>
#include <vector>

#include "core/base/system/permissions.h"

namespace grape::base::system {
namespace {

// A Name that owns its text.
struct Entry {
    Handle directory = kNoHandle;
    std::string path;

    Name name() const { return {directory, path.c_str()}; }
    Entry operator/(const std::string& child) const { return {directory, path + '/' + child}; }
    Entry parent() const {
        const size_t slash = path.rfind('/', path.find_last_not_of('/'));
        return {directory, slash == std::string::npos ? "." : path.substr(0, slash + 1)};
    }
    std::optional<Attributes> attributes() const {
        Attributes found;
        return read_attributes(name(), found) == 0 ? std::optional(found) : std::nullopt;
    }
    bool is_folder() const {
        const std::optional<Attributes> found = attributes();
        return found && found->kind == Attributes::Kind::directory;
    }
};

// Returns the entry itself if it is a folder.
Entry nearest_folder(Entry entry) {
    while (!entry.is_folder() && entry.parent().path != entry.path) entry = entry.parent();
    return entry;
}

struct Ancestor {
    Entry entry;
    Attributes attributes;
};

// Returns the folder and those above it, up to the root or to one that this user cannot enter.
std::vector<Ancestor> ancestors_of(Entry folder) {
    std::vector<Ancestor> out;
    while (const std::optional<Attributes> found = folder.attributes()) {
        if (!out.empty() && found->is_same_file(out.back().attributes)) break;
        out.push_back({folder, *found});
        folder = folder / "..";
    }
    return out;
}

// With an access control list, the group's bits of a mode do not say what the group may do.
bool has_access_list([[maybe_unused]] Name name) {
#ifdef __linux__
    Handle handle = kNoHandle;
    if (open(name, Access::read_following, handle) != 0) return true;
    const bool has_list = ::fgetxattr(handle, "system.posix_acl_access", nullptr, 0) > 0;
    close(handle);
    return has_list;
#else
    return false;
#endif
}

uint32_t group_of_new_files(const Attributes& folder) {
#ifdef __linux__
    if ((folder.mode & S_ISGID) == 0) return ::getegid();
#endif
    return folder.group;
}

// These are private in an open database too: its keys, and the files of the system.
bool is_always_private(const std::string& name) {
    return name.starts_with("KEYS") || name.starts_with('.') || name == "lost+found";
}

}  // namespace

// Finds the readers of a source.
class Permissions::Survey {
  public:
    explicit Survey(const Entry& target) : shared_(ancestors_of(nearest_folder(target))) {}

    // `depth` is the number of levels of a folder's contents that count.
    void add(const Entry& entry, const Attributes& attributes, int depth) {
        const bool is_folder = attributes.kind == Attributes::Kind::directory;
        if (!is_folder && attributes.kind != Attributes::Kind::file) return;
        if (!is_shared(attributes))
            require(entry, attributes, is_folder ? S_IROTH | S_IXOTH : S_IROTH);
        if (depth == 0 || is_decided()) return;
        for (const Ancestor& each : ancestors_of(nearest_folder(entry))) {
            if (is_shared(each.attributes)) break;
            require(each.entry, each.attributes, S_IXOTH);
        }
        std::vector<std::string> names;
        if (is_folder && list(entry.name(), names) != 0) readers_ = owner_only();
        for (const std::string& name : names) {
            if (is_always_private(name) || is_decided()) continue;
            const Entry child = entry / name;
            const std::optional<Attributes> found = child.attributes();
            if (!found || is_shared(*found)) continue;
            add(child, *found, found->kind == Attributes::Kind::file ? 0 : depth - 1);
        }
    }

    // A group keeps its rights only if the files of the copy will belong to it.
    Permissions result() const {
        if (readers_.bits_ != kGroupBits) return readers_;
        if (shared_.empty()) return owner_only();
        return readers_ & Permissions(kGroupBits, group_of_new_files(shared_.front().attributes));
    }

  private:
    bool is_decided() const { return readers_.bits_ == kOwnerBits; }
    bool is_shared(const Attributes& folder) const {
        return std::ranges::any_of(
            shared_, [&](const Ancestor& each) { return each.attributes.is_same_file(folder); });
    }
    // Keeps the users with the `rights`, which are given as the bits for others.
    void require(const Entry& entry, const Attributes& attributes, uint32_t rights) {
        const bool admits_group = ((attributes.mode >> 3U) & rights) == rights;
        if (admits_group && (attributes.mode & rights) == rights) return;
        readers_ = admits_group && !has_access_list(entry.name())
                       ? readers_ & Permissions(kGroupBits, attributes.group)
                       : owner_only();
    }

    const std::vector<Ancestor> shared_;  // the folders that contain the target, the nearest first
    Permissions readers_;
};

Permissions Permissions::of_copy(Name source, Name target) {
    // The data is in folders such as `store` and `files`.
    constexpr int kDepth = 2;
    Entry entry{source.directory, source.path};
    // The address of an archive may have parameters.
    if (!entry.attributes()) entry.path.resize(std::min(entry.path.find('?'), entry.path.size()));
    const std::optional<Attributes> attributes = entry.attributes();
    if (!attributes) return owner_only();
    Survey survey({target.directory, target.path});
    survey.add(entry, *attributes, kDepth);
    return survey.result();
}

void Permissions::restrict(Name existing) const {
    Attributes found;
    if (bits_ == kAllPermissions || read_attributes(existing, found) != 0) return;
    const uint32_t removed =
        found.mode & kAllPermissions & ~(*this & Permissions(kGroupBits, found.group)).bits_;
    if (removed == 0) return;
    ::fchmodat(existing.directory == kNoHandle ? AT_FDCWD : existing.directory, existing.path,
               static_cast<mode_t>(found.mode & ~removed & ~uint32_t{S_IFMT}), 0);
}

}  // namespace grape::base::system
