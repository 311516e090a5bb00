#include "core/base/path.h"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <atomic>
#include <cerrno>

#include "core/base/check.h"
#include "core/base/file.h"

namespace grape::base {

struct Path::Anchor {
    Anchor() = default;
    Anchor(const Anchor&) = delete;
    Anchor& operator=(const Anchor&) = delete;
    ~Anchor() {
        if (directory >= 0) ::close(directory);
        if (marker_file >= 0) ::close(marker_file);
    }

    std::string text;
    int directory = -1;
    std::string marker;
    int marker_file = -1;  // stays open, so that no other file gets its inode number
    ino_t marker_inode = 0;
    mutable std::atomic<bool> is_replaced{false};
    std::shared_ptr<const Anchor> outer;  // only without a marker
};

Result<Path> Path::bind(const std::string& marker) const {
    const auto anchor = std::make_shared<Anchor>();
    anchor->text = text_;
    anchor->directory = open_descriptor(*this, O_PATH | O_DIRECTORY);
    if (anchor->directory < 0) return errno_status(errno, "open directory", text_);
    // Checked after opening, so that the directory cannot be part of a replacement.
    GRAPE_TRY(check_marker());
    Path bound = *this;
    bound.anchor_ = anchor;
    bound.start_ = text_.size() + 1;
    if (marker.empty()) {
        anchor->outer = anchor_;
        return bound;
    }
    const Path file = bound / marker;
    anchor->marker = marker;
    anchor->marker_file = open_descriptor(file, O_PATH);
    struct stat attributes = {};
    if (anchor->marker_file < 0 || ::fstat(anchor->marker_file, &attributes) != 0) {
        return errno_status(errno, "open", file.text());
    }
    anchor->marker_inode = attributes.st_ino;
    return bound;
}

Path Path::read_only() const {
    Path out = *this;
    out.is_read_only_ = true;
    return out;
}

const Path::Anchor* Path::marked_anchor() const {
    const Anchor* anchor = anchor_.get();
    while (anchor != nullptr && anchor->marker.empty()) anchor = anchor->outer.get();
    return anchor;
}

// Other errors, such as a missing permission, say nothing about the marker.
bool Path::is_deleted() const {
    const Anchor* const anchor = marked_anchor();
    if (anchor == nullptr) return false;
    if (anchor->is_replaced) return true;
    struct stat attributes = {};
    if (::fstatat(anchor->directory, anchor->marker.c_str(), &attributes, 0) != 0) {
        return errno == ENOENT || errno == ESTALE;
    }
    if (attributes.st_ino == anchor->marker_inode) return false;
    // An overlay file system may give the file another number when it is first opened for writing.
    struct stat own = {};
    return ::fstat(anchor->marker_file, &own) != 0 || own.st_ino != attributes.st_ino;
}

void Path::mark_replaced() const {
    if (const Anchor* const anchor = marked_anchor()) anchor->is_replaced = true;
}

Status Path::check_marker() const {
    if (!is_deleted()) return {};
    return Status::make_io(marked_anchor()->text,
                           ": the database was deleted or replaced while it was open");
}

Path Path::operator/(std::string_view name) const {
    GRAPE_DCHECK(!name.starts_with('/'));  // openat() would ignore the descriptor
    Path out = *this;
    if (!name.empty()) out.text_.append("/").append(name);
    return out;
}

Path Path::parent() const {
    if (is_bound_directory()) return *this / "..";
    const size_t slash = text_.find_last_of('/', text_.find_last_not_of('/'));
    Path out = *this;
    out.text_ = slash == std::string::npos ? "." : text_.substr(0, slash == 0 ? 1 : slash);
    GRAPE_DCHECK(start_ <= out.text_.size() + 1);
    return out;
}

int Path::descriptor() const {
    return anchor_ == nullptr ? AT_FDCWD : anchor_->directory;
}

}  // namespace grape::base
