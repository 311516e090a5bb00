#include "tools/grape/documents/listing.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/system/command/user_files.h"
#include "core/base/utf8.h"
#include "tools/grape/documents/kind.h"
#include "tools/grape/documents/visibility.h"
#include "tools/grape/support/failure.h"
#include "tools/grape/support/text.h"

namespace grape::cli::documents {
namespace {

using base::system::Attributes;
using support::cat;

int attributes_of(const std::string& path, Attributes& out) {
    return base::system::read_attributes({base::system::kNoHandle, path.c_str()}, out);
}

class Lister {
  public:
    Lister(const std::string& root, const Selection& selection,
           std::optional<std::string> spared_ending)
        : root_(root),
          selection_(selection),
          visibility_(root, {selection.excluded, selection.ignores, std::move(spared_ending)}) {
        if (Attributes found; attributes_of(selection.database, found) == 0) database_ = found;
        add_folder({"", visibility_.root(), selection.included.empty()});
        follow_links();
    }

    Listing listing;

  private:
    struct Folder {
        std::string prefix;  // its path below the root, with a slash at its end
        Visibility::Place place;
        bool is_included = false;
    };

    // Links come last, so that a folder that has both keeps its own name.
    void follow_links() {
        for (size_t i = 0; i < links_.size(); ++i) {
            Folder link = std::move(links_[i]);
            try {
                add_folder(link);
            } catch (const support::Failure& failure) {
                link.prefix.pop_back();
                listing.unreadable.push_back({cat(root_, '/', link.prefix), failure.message()});
            }
        }
    }

    void add_folder(const Folder& folder) {
        std::string path = cat(root_, '/', folder.prefix);
        path.pop_back();
        std::vector<std::string> names;
        base::system::command::OwnedHandle handle;
        Attributes attributes;
        int error = base::system::list({base::system::kNoHandle, path.c_str()}, names);
        if (error == 0) error = open_input(path, handle, attributes);
        if (error != 0) throw support::system_failure("cannot read", path, error);
        handle.reset();
        if (!visited_.emplace(attributes.device, attributes.number, folder.is_included).second)
            return;
        std::ranges::sort(names);
        visibility_.enter(folder.place);
        listing.folders.push_back(path);
        for (const std::string& name : names) {
            try {
                add_entry(folder, name);
            } catch (const support::Failure& failure) {
                listing.unreadable.push_back({cat(path, '/', name), failure.message()});
            }
        }
    }

    void add_entry(const Folder& folder, const std::string& name) {
        using Verdict = Visibility::Verdict;
        const std::string relative = folder.prefix + name, path = cat(root_, '/', relative);
        Attributes attributes;
        const int error = attributes_of(path, attributes);
        const bool is_folder = error == 0 && attributes.kind == Attributes::Kind::directory;
        if (is_folder && database_ && database_->is_same_file(attributes)) return;
        const Visibility::Entry entry = visibility_.judge(folder.place, name);
        // Word keeps a lock file ~$NAME.docx next to an open document.
        if (entry.verdict == Verdict::hidden ||
            (name.starts_with("~$") && kind_of(name) == Kind::docx))
            return listing.unselected.push_back(path);
        if (entry.verdict == Verdict::excluded) return listing.excluded.push_back(path);
        if (entry.verdict == Verdict::ignored) return listing.ignored.push_back(path);
        if (entry.verdict == Verdict::hidden_target) return listing.hidden_links.push_back(path);
        if (error != 0) throw support::system_failure("cannot read", path, error);
        const std::optional<bool> is_named = selection_.included.match(relative, is_folder);
        const bool is_included = is_named.value_or(folder.is_included);
        if (is_folder) {
            const Folder inner = {relative + '/', entry.place, is_included};
            return entry.is_link ? links_.push_back(inner) : add_folder(inner);
        }
        if (!is_included) return listing.unselected.push_back(path);
        if (!is_named && (!kind_of(name) || !kind_of(entry.place.real)))
            return listing.others.push_back(path);
        if (attributes.kind != Attributes::Kind::file)
            throw support::Failure(support::Exit::invalid, path + ": is a pipe or a device");
        if (!base::is_utf8(path))
            throw support::Failure(support::Exit::invalid, path + ": the name is not UTF-8");
        listing.documents.push_back(path);
    }

    const std::string& root_;
    const Selection& selection_;
    Visibility visibility_;
    std::optional<Attributes> database_;
    std::set<std::tuple<uint64_t, uint64_t, bool>> visited_;  // and whether it was included
    std::vector<Folder> links_;
};

}  // namespace

Listing list_documents(const std::string& folder, const Selection& selection) {
    Listing listing = Lister(folder, selection, std::nullopt).listing;
    if (!listing.documents.empty() || listing.ignored.empty()) return listing;
    // A rule such as `data/*` keeps a whole folder out of Git, but the user has named this one.
    return Lister(folder, selection, "").listing;
}

}  // namespace grape::cli::documents
