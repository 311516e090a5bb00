// Permissions: a limit for new files and folders. It keeps a copy of data from being more open than
// its source. The umask applies as well. On Windows and in a browser, it has no effect: new files
// inherit the permissions of their folder there.
//
// A plain value. The functions are thread-safe.
#pragma once

#include <cstdint>

#include "core/base/system/files.h"

namespace grape::base::system {

class Permissions {
  public:
    // Allows what the umask allows.
    Permissions() = default;
    static Permissions owner_only() { return Permissions(kOwnerBits, 0); }
    // Admits only the readers of the whole `source`: a file, or the directory of a database, a
    // node or an archive. The folders above it count too, unless they also contain `target`, which
    // may be missing. Only the owner may use a copy of a source that is not local, such as a URL.
    static Permissions of_copy(Name source, Name target);

    // Admits the users that both admit.
    Permissions operator&(const Permissions& other) const {
        const uint32_t bits = bits_ & other.bits_;
        if (bits_ == kGroupBits && other.bits_ == kGroupBits && group_ != other.group_)
            return owner_only();
        return Permissions(bits, bits_ == kGroupBits ? group_ : other.group_);
    }
    // The mask for the mode of a new file or folder.
    uint32_t bits() const { return bits_; }
    // Takes further rights away from an existing file or folder. Ignores failures, because only the
    // owner can do that, and some file systems have no permissions.
    void restrict(Name existing) const;

  private:
    class Survey;
    static constexpr uint32_t kOwnerBits = 0700, kGroupBits = 0770;

    explicit Permissions(uint32_t bits, uint32_t group) : bits_(bits), group_(group) {}

    uint32_t bits_ = kAllPermissions;
    uint32_t group_ = 0;  // only with kGroupBits
};

}  // namespace grape::base::system
