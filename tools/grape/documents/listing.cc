#include "tools/grape/documents/listing.h"

#include <algorithm>
#include <set>
#include <utility>

#include "core/base/system/command/user_files.h"
#include "core/base/utf8.h"
#include "tools/grape/documents/kind.h"
#include "tools/grape/input/text_file.h"

namespace grape::cli::documents {
namespace {

using base::system::Attributes;
using support::cat;

int attributes_of(const std::string& path, Attributes& out) {
    return base::system::read_attributes({base::system::kNoHandle, path.c_str()}, out);
}

bool path_exists(const std::string& path) {
    Attributes unused;
    return attributes_of(path, unused) == 0;
}

// Returns the absolute paths of the folders above `path` in its Git repository, the outermost
// first, and then that of `path`. Returns nothing outside of a repository.
std::vector<std::string> folders_from_repository(const std::string& path) {
    std::string absolute;
    if (base::system::absolute_path(path.c_str(), absolute) != 0) return {};
    for (const char each : base::system::kSeparators) std::ranges::replace(absolute, each, '/');
    std::vector<std::string> folders;
    for (const std::string& name : support::split(absolute, '/')) {
        if (folders.empty()) {
            folders.push_back(name);
        } else if (name == "..") {
            if (folders.size() > 1) folders.pop_back();
        } else if (!name.empty() && name != ".") {
            folders.push_back(cat(folders.back(), '/', name));
        }
    }
    size_t end = folders.size();
    while (end > 0 && !path_exists(folders[end - 1] + "/.git")) --end;
    if (end == 0) return {};
    return {folders.begin() + static_cast<std::ptrdiff_t>(end - 1), folders.end()};
}

class Lister {
  public:
    Lister(const std::string& root, const Selection& selection)
        : root_(root), selection_(selection) {
        if (Attributes found; attributes_of(selection.database, found) == 0) database_ = found;
        const std::vector<std::string> folders = folders_from_repository(root);
        for (size_t i = 0; i + 1 < folders.size(); ++i)
            read_rules(folders[i], folders.back().substr(folders[i].size() + 1) + '/', 0);
        add_folder("", selection.included.empty());
        follow_links();
    }

    // Whether the rules ignore any file in the root, whatever its name.
    bool ignores_everything() const { return is_ignored("\x01", false); }

    Listing listing;

  private:
    // The patterns of one folder. A path below the root becomes relative to that folder if its
    // first `cut` bytes are replaced by `prefix`.
    struct Rules {
        Patterns patterns;
        std::string prefix;
        size_t cut = 0;
        bool begins_repository = false;
    };

    // A symbolic link to a folder.
    struct Link {
        std::string prefix;
        bool is_included = false;
        std::vector<Rules> rules;
    };

    // Links come last, so that a folder that has both keeps its own name.
    void follow_links() {
        std::vector<Rules> of_root = rules_;
        for (size_t i = 0; i < links_.size(); ++i) {
            Link link = std::move(links_[i]);
            rules_ = std::move(link.rules);
            try {
                add_folder(link.prefix, link.is_included);
            } catch (const support::Failure& failure) {
                link.prefix.pop_back();
                listing.unreadable.push_back({cat(root_, '/', link.prefix), failure.message()});
            }
        }
        rules_ = std::move(of_root);
    }

    void read_rules(const std::string& folder, const std::string& prefix, size_t cut) {
        constexpr uint64_t kRulesBytesMax = 1u << 20;
        Rules& rules = rules_.emplace_back(Rules{{}, prefix, cut, path_exists(folder + "/.git")});
        if (!selection_.ignores) return;
        for (const char* name : {"/.git/info/exclude", "/.gitignore"}) {
            Attributes found;
            if (attributes_of(folder + name, found) != 0 || found.kind != Attributes::Kind::file)
                continue;
            const input::InputFile file(folder + name);
            if (file.size_bytes() > kRulesBytesMax) throw file.wrong("is larger than 1 MiB");
            std::string text(static_cast<size_t>(file.size_bytes()), '\0');
            file.read_at(0, text.data(), text.size());
            if (text.starts_with(input::kByteOrderMark))
                text.erase(0, input::kByteOrderMark.size());
            rules.patterns.add(text);
        }
    }

    bool is_ignored(const std::string& relative, bool is_folder) const {
        if (!selection_.ignores) return false;
        for (size_t i = rules_.size(); i-- > 0;) {
            const Rules& rules = rules_[i];
            const std::string path = rules.prefix + relative.substr(rules.cut);
            if (const std::optional<bool> found = rules.patterns.match(path, is_folder))
                return *found;
            if (rules.begins_repository) break;
        }
        const std::string whole = cat(root_, '/', relative);
        return is_folder && (whole.ends_with("/node_modules") || whole.ends_with("/__pycache__") ||
                             path_exists(whole + "/pyvenv.cfg"));
    }

    // `prefix` is the folder's path below the root, with a slash at its end.
    void add_folder(const std::string& prefix, bool is_included) {
        std::string path = cat(root_, '/', prefix);
        path.pop_back();
        std::vector<std::string> names;
        base::system::command::OwnedHandle handle;
        Attributes attributes;
        int error = base::system::list({base::system::kNoHandle, path.c_str()}, names);
        if (error == 0) error = open_input(path, handle, attributes);
        if (error != 0) throw support::system_failure("cannot read", path, error);
        handle.reset();
        if (!visited_.emplace(attributes.device, attributes.number, is_included).second) return;
        std::ranges::sort(names);
        read_rules(path, "", prefix.size());
        for (const std::string& name : names) {
            const size_t rules = rules_.size();
            try {
                add_entry(prefix, name, is_included);
            } catch (const support::Failure& failure) {
                listing.unreadable.push_back({cat(path, '/', name), failure.message()});
            }
            rules_.resize(rules);
        }
    }

    void add_entry(const std::string& prefix, const std::string& name, bool is_included) {
        const std::string relative = prefix + name, path = cat(root_, '/', relative);
        // Word keeps a lock file ~$NAME.docx next to an open document.
        if (name.starts_with('.') || (name.starts_with("~$") && kind_of(name) == Kind::docx))
            return listing.unselected.push_back(path);
        Attributes attributes;
        const int error = attributes_of(path, attributes);
        const bool is_folder = error == 0 && attributes.kind == Attributes::Kind::directory;
        if (is_folder && database_ && database_->is_same_file(attributes)) return;
        if (selection_.excluded.match(relative, is_folder).value_or(false))
            return listing.excluded.push_back(path);
        if (is_ignored(relative, is_folder)) return listing.ignored.push_back(path);
        if (error != 0) throw support::system_failure("cannot read", path, error);
        const std::optional<bool> is_named = selection_.included.match(relative, is_folder);
        Attributes own;
        if (is_folder &&
            read_attributes({base::system::kNoHandle, path.c_str()}, own, false) == 0 &&
            own.kind != attributes.kind)
            return links_.push_back({relative + '/', is_named.value_or(is_included), rules_});
        if (is_folder) return add_folder(relative + '/', is_named.value_or(is_included));
        if (!is_named.value_or(is_included)) return listing.unselected.push_back(path);
        if (!is_named && !kind_of(name)) return listing.others.push_back(path);
        if (attributes.kind != Attributes::Kind::file)
            throw support::Failure(support::Exit::invalid, path + ": is a pipe or a device");
        if (!base::is_utf8(path))
            throw support::Failure(support::Exit::invalid, path + ": the name is not UTF-8");
        listing.documents.push_back(path);
    }

    const std::string& root_;
    const Selection& selection_;
    std::optional<Attributes> database_;
    std::vector<Rules> rules_;  // of the current folder and those above it, the outermost first
    std::set<std::tuple<uint64_t, uint64_t, bool>> visited_;  // and whether it was included
    std::vector<Link> links_;
};

}  // namespace

Listing list_documents(const std::string& folder, const Selection& selection) {
    Lister lister(folder, selection);
    if (!lister.listing.documents.empty() || !lister.ignores_everything())
        return std::move(lister.listing);
    // A rule such as `data/*` keeps a whole folder out of Git, but the user has named this one.
    Selection all = selection;
    all.ignores = false;
    return Lister(folder, all).listing;
}

}  // namespace grape::cli::documents
