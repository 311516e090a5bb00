#include "core/base/path.h"

#include <atomic>

#include "core/base/check.h"
#include "core/base/file.h"
#include "core/base/system/strict_files.h"

namespace grape::base {

struct Path::Anchor {
    Anchor() = default;
    Anchor(const Anchor&) = delete;
    Anchor& operator=(const Anchor&) = delete;
    ~Anchor() {
        for (const system::Handle each : {directory, marker_file}) {
            if (each == system::kNoHandle) continue;
            system::strict::note_closed(each);
            system::close(each);
        }
    }

    std::string text;
    system::Handle directory = system::kNoHandle;
    std::string marker;
    // Stays open, so that no other file gets its number.
    system::Handle marker_file = system::kNoHandle;
    uint64_t marker_inode = 0;
    mutable std::atomic<bool> is_replaced{false};
    std::shared_ptr<const Anchor> outer;  // only without a marker
};

Path Path::into(std::shared_ptr<const Bundle> bundle, std::string text) {
    Path out = Path(std::move(text)).read_only();
    out.bundle_ = std::move(bundle);
    out.start_ = out.text_.size() + 1;
    return out;
}

Result<Path> Path::bind(const std::string& marker) const {
    if (bundle_ != nullptr) return *this;  // its file is open already
    const auto anchor = std::make_shared<Anchor>();
    anchor->text = text_;
    if (const int error = system::open(name(), system::Access::directory, anchor->directory))
        return errno_status(error, "open directory", text_);
    system::strict::note_open(anchor->directory);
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
    system::Attributes attributes;
    int error = system::open(file.name(), system::Access::attributes, anchor->marker_file);
    if (error == 0) error = system::read_attributes(anchor->marker_file, attributes);
    if (error != 0) return errno_status(error, "open", file.text());
    system::strict::note_open(anchor->marker_file);
    anchor->marker_inode = attributes.number;
    return bound;
}

Path Path::limited_to(system::Permissions permissions) const {
    Path out = *this;
    out.permissions_ = permissions_ & permissions;
    return out;
}

Path Path::for_copy_of(const Path& source) const {
    return limited_to(system::Permissions::of_copy(source.name(), name()));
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
    system::Attributes found, own;
    if (const int error =
            system::read_attributes({anchor->directory, anchor->marker.c_str()}, found))
        return system::is_missing(error);
    if (found.number == anchor->marker_inode) return false;
    // An overlay file system may give the file another number when it is first opened for writing.
    return system::read_attributes(anchor->marker_file, own) != 0 || own.number != found.number;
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
    const size_t slash =
        text_.find_last_of(system::kSeparators, text_.find_last_not_of(system::kSeparators));
    Path out = *this;
    out.text_ = slash == std::string::npos ? "." : text_.substr(0, slash);
    // The name of a root, such as "/" or "C:/", ends with its separator.
    if (slash == 0 || (slash != std::string::npos && !system::is_absolute(out.text_) &&
                       system::is_absolute(text_)))
        out.text_ += text_[slash];
    GRAPE_DCHECK(start_ <= out.text_.size() + 1);
    return out;
}

system::Name Path::name() const {
    if (bundle_ != nullptr) return {system::kNoHandle, bundle_->path.c_str()};
    return {anchor_ == nullptr ? system::kNoHandle : anchor_->directory,
            is_bound_directory() ? "." : text_.c_str() + start_};
}

}  // namespace grape::base
