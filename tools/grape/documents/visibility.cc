#include "tools/grape/documents/visibility.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "core/base/system/command/user_files.h"
#include "tools/grape/input/encoding.h"
#include "tools/grape/input/text_file.h"

// The paths in this file have slashes as separators, and none at their end. The root of the file
// system is the empty path.
namespace grape::cli::documents {
namespace {

std::optional<base::system::Attributes> target_attributes(const std::string& path) {
    base::system::Attributes found;
    const int error = read_attributes({base::system::kNoHandle, path.c_str()}, found);
    return error == 0 ? std::optional(found) : std::nullopt;
}

bool is_same_folder(const std::string& one, const std::string& other) {
    const auto first = target_attributes(one + '/'), second = target_attributes(other + '/');
    return first && second && first->is_same_file(*second);
}

bool has_entry(const std::string& folder, const char* name) {
    return target_attributes(support::cat(folder, '/', name)).has_value();
}

bool is_below(std::string_view path, std::string_view folder) {
    return path.size() > folder.size() && path.starts_with(folder) && path[folder.size()] == '/';
}

std::optional<std::string> folder_above(const std::string& path) {
    const size_t end = path.rfind('/');
    if (end == std::string::npos || path.ends_with("/..")) return std::nullopt;
    return path.substr(0, end);
}

bool is_in_repository(const std::string& folder) {
    for (std::optional<std::string> each = folder; each; each = folder_above(*each)) {
        if (has_entry(*each, ".git")) return true;
    }
    return false;
}

// Follows a path name by name, as the operating system does.
class PathWalk {
  public:
    using Visit = std::function<void(const std::string& folder, const std::string& name)>;

    // Without `visit`, it does not follow links.
    PathWalk(std::string folder, Visit visit)
        : place_(std::move(folder)), visit_(std::move(visit)) {}

    const std::string& follow(std::string path) {
        for (const char each : base::system::kSeparators) std::ranges::replace(path, each, '/');
        if (base::system::is_absolute(path)) {
            // On Windows, the first name is a drive or a server.
            const size_t end = path.find('/', base::system::is_absolute("/") ? 0 : 2);
            place_ = path.substr(0, end);
            path.erase(0, end);
        }
        for (const std::string& name : support::split(path, '/')) {
            if (name == "..") {
                place_ = folder_above(place_).value_or(place_.starts_with('.') ? place_ + "/.."
                                                                               : place_);
            } else if (!name.empty() && name != ".") {
                step(name);
            }
        }
        return place_;
    }

    bool has_links() const { return links_ != 0; }

  private:
    // The system cannot open a longer chain either.
    static constexpr int kLinksMax = 64;

    void step(const std::string& name) {
        std::string next = support::cat(place_, '/', name), target;
        if (visit_) visit_(place_, name);
        if (visit_ && links_ < kLinksMax && base::system::command::read_link(next, target) == 0) {
            ++links_;
            follow(std::move(target));
        } else {
            place_ = std::move(next);
        }
    }

    std::string place_;
    const Visit visit_;
    int links_ = 0;
};

// Returns the text of one of Git's files, which is empty if the file is missing. A file that cannot
// be read, also a dead link, is an error, because its rules might hide secrets.
std::string read_git_file(const std::string& path) {
    constexpr uint64_t kBytesMax = 1U << 20U;
    base::system::Attributes own;
    const int error = read_attributes({base::system::kNoHandle, path.c_str()}, own, false);
    const std::optional<base::system::Attributes> found = target_attributes(path);
    if (base::system::is_missing(error) ||
        (found && found->kind != base::system::Attributes::Kind::file))
        return "";
    const input::InputFile file(path);
    if (file.size_bytes() > kBytesMax) throw file.wrong("is larger than 1 MiB");
    std::string text(static_cast<size_t>(file.size_bytes()), '\0');
    file.read_at(0, text.data(), text.size());
    input::Decoder(input::encoding_of_start(text)).convert(text, 0);
    if (text.starts_with(input::kByteOrderMark)) text.erase(0, input::kByteOrderMark.size());
    return text;
}

// In a worktree or a submodule, .git is a file that names the folder with the repository's data.
std::string read_repository_excludes(const std::string& top) {
    constexpr std::string_view kMark = "gitdir:";
    const auto below = [](const std::string& folder, std::string_view path) {
        path = support::trimmed(path.substr(0, path.find_first_of("\r\n")));
        return base::system::is_absolute(path) ? std::string(path)
                                               : support::cat(folder, '/', path);
    };
    std::string data = top + "/.git";
    if (const std::string text = read_git_file(data); text.starts_with(kMark)) {
        data = below(top, std::string_view(text).substr(kMark.size()));
        data = below(data, read_git_file(data + "/commondir"));
    }
    const std::optional<base::system::Attributes> found = target_attributes(data);
    if (found && found->kind != base::system::Attributes::Kind::directory) return "";
    return read_git_file(data + "/info/exclude");
}

}  // namespace

Visibility::Visibility(const std::string& root, Options options) : options_(std::move(options)) {
    // The absolute path does not work if this user cannot enter a folder above the working one.
    std::string start;
    if (base::system::absolute_path(".", start) != 0 || !is_same_folder(start, ".")) start = ".";
    start = PathWalk(".", nullptr).follow(start);
    root_.real = PathWalk(start, [](const std::string&, const std::string&) {}).follow(root);
    root_.spelled = PathWalk(start, nullptr).follow(root);
    if (!is_same_folder(root_.spelled, root)) root_.spelled = root_.real;  // it has LINK/..
}

void Visibility::enter(const Place& folder) {
    if (!options_.ignores) return;
    for (std::string each : {folder.spelled, folder.real}) {
        while (!rules_of(each).is_outermost) each.resize(each.rfind('/'));
    }
}

Visibility::Entry Visibility::judge(const Place& folder, const std::string& name) {
    Entry out;
    if (name.starts_with('.')) {
        out.verdict = Verdict::hidden;
        return out;
    }
    if (folder.spelled != folder.real) out.verdict = judge_name(folder.spelled, name);
    PathWalk walk(folder.real, [&](const std::string& above, const std::string& each) {
        if (out.verdict == Verdict::visible) out.verdict = judge_name(above, each);
    });
    out.place = {support::cat(folder.spelled, '/', name), walk.follow(name)};
    out.is_link = walk.has_links();
    return out;
}

Visibility::Verdict Visibility::judge_name(const std::string& folder, const std::string& name) {
    const std::string path = support::cat(folder, '/', name);
    if (contains_root(path)) return Verdict::visible;
    // Kubernetes provides the files of a volume as links into the folder ..data.
    if (name.starts_with('.') && !name.starts_with("..")) return Verdict::hidden_target;
    const std::optional<base::system::Attributes> found = target_attributes(path);
    const bool is_folder = found && found->kind == base::system::Attributes::Kind::directory;
    if (const std::string* root = root_above(path);
        root != nullptr &&
        options_.excluded.match(path.substr(root->size() + 1), is_folder).value_or(false))
        return Verdict::excluded;
    // An entry that cannot be examined may be a folder.
    return options_.ignores && is_ignored(path, is_folder) && (found || is_ignored(path, true))
               ? Verdict::ignored
               : Verdict::visible;
}

bool Visibility::is_ignored(const std::string& path, bool is_folder) {
    const std::string* root = root_above(path);
    for (std::string folder = path;;) {
        folder.resize(folder.rfind('/'));
        std::optional<Patterns::Spared> spared;
        if (options_.spared_ending && root != nullptr && folder.size() <= root->size())
            spared = {(*root + '/').substr(folder.size() + 1), *options_.spared_ending};
        const Rules& rules = rules_of(folder);
        if (const auto found =
                rules.patterns.match(path.substr(folder.size() + 1), is_folder, spared))
            return *found;
        if (rules.is_outermost) break;
    }
    return is_folder && (path.ends_with("/node_modules") || path.ends_with("/__pycache__") ||
                         has_entry(path, "pyvenv.cfg"));
}

const Visibility::Rules& Visibility::rules_of(const std::string& folder) {
    if (const auto known = rules_.find(folder); known != rules_.end()) return known->second;
    Rules rules;
    const bool begins_repository = has_entry(folder, ".git");
    rules.is_outermost = begins_repository || !folder_above(folder) ||
                         (contains_root(folder) && !is_in_repository(folder));
    try {
        if (begins_repository) rules.patterns.add(read_repository_excludes(folder));
        rules.patterns.add(read_git_file(folder + "/.gitignore"));
    } catch (const support::Failure& failure) {
        throw failure.reworded(failure.message() + "; --no-ignore imports without such rules");
    }
    return rules_.emplace(folder, std::move(rules)).first->second;
}

bool Visibility::contains_root(const std::string& folder) const {
    return is_below(root_.spelled + '/', folder) || is_below(root_.real + '/', folder);
}

const std::string* Visibility::root_above(const std::string& path) const {
    if (is_below(path, root_.spelled)) return &root_.spelled;
    return is_below(path, root_.real) ? &root_.real : nullptr;
}

}  // namespace grape::cli::documents
