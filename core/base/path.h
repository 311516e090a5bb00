// Path: the name of a file or directory. A plain path is resolved at each use. A bound path, and
// every path that is derived from it, is resolved from the descriptor of one directory. So it
// follows that directory when it is renamed, and never leads into another one with the same name.
//
// A Path does not convert to a string, because the string would lose the binding.
// A plain value; copies share the descriptors and may be used by different threads.
#pragma once

#include <concepts>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include "core/base/result.h"
#include "core/base/system/files.h"
#include "core/base/system/permissions.h"

namespace grape::base {

struct Bundle;

class Path {
  public:
    Path() = default;
    Path(std::string text) : text_(std::move(text)) {}
    Path(const char* text) : text_(text) {}

    // Returns the directory that the bundle contains. It is read-only, and `text` is its name.
    static Path into(std::shared_ptr<const Bundle> bundle, std::string text);

    // Binds an existing directory. A `marker` names a file in it that is never deleted or replaced.
    // It reveals that the directory was deleted, or emptied and used again. Without one, the marker
    // of this path stays in effect.
    Result<Path> bind(const std::string& marker = {}) const;
    // Returns a path through which the functions of file.h change nothing.
    Path read_only() const;
    // These return a path through which, as through those derived from it, the functions of file.h
    // create files and folders with at most these permissions, or with those of a copy of `source`.
    Path limited_to(system::Permissions permissions) const;
    Path for_copy_of(const Path& source) const;
    // Whether the marker was deleted or replaced.
    bool is_deleted() const;
    // Makes is_deleted() true from now on, for files that were overwritten in place.
    void mark_replaced() const;
    // Returns Code::io if it was.
    Status check_marker() const;

    Path operator/(std::string_view name) const;
    Path parent() const;

    bool empty() const { return text_.empty(); }
    // Whether this is the result of bind() itself.
    bool is_bound_directory() const { return anchor_ != nullptr && start_ > text_.size(); }
    bool is_read_only() const { return is_read_only_; }
    system::Permissions permissions() const { return permissions_; }
    // For messages. A bound directory may have another name by now.
    const std::string& text() const { return text_; }
    // For the functions of system/files.h. Valid as long as this object. Within a bundle, it names
    // the file of the bundle.
    system::Name name() const;
    // Null unless the path leads into a bundle.
    const std::shared_ptr<const Bundle>& bundle() const { return bundle_; }
    // The name within that bundle.
    std::string_view member() const {
        return start_ > text_.size() ? "" : std::string_view(text_).substr(start_);
    }

  private:
    struct Anchor;
    const Anchor* marked_anchor() const;

    std::string text_;
    std::shared_ptr<const Anchor> anchor_;
    std::shared_ptr<const Bundle> bundle_;
    size_t start_ = 0;  // of the part of `text_` that is below the anchor, or in the bundle
    system::Permissions permissions_;
    bool is_read_only_ = false;
};

// A template, so that strings are not converted to paths for it.
void cat_append(std::string& out, const std::same_as<Path> auto& path) {
    out.append(path.text());
}

}  // namespace grape::base
