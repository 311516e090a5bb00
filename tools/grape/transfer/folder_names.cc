#include "tools/grape/transfer/folder_names.h"

#include <map>
#include <optional>
#include <set>

#include "core/base/system/files.h"
#include "tools/grape/support/text.h"

namespace grape::cli::transfer {
namespace {

std::optional<base::system::Attributes> attributes_at(const std::string& path) {
    base::system::Attributes found;
    const int error = base::system::read_attributes({base::system::kNoHandle, path.c_str()}, found);
    return error == 0 ? std::optional(found) : std::nullopt;
}

bool contains_folder(const std::string& outer, const std::string& inner) {
    return outer == "." || (inner + '/').starts_with(outer + '/');
}

struct StoredFolders {
    std::set<std::pair<std::string, std::string>> names_and_origins;
    struct File {
        std::string origin, hash;
    };
    std::map<std::string, File> files;  // those that an import of `path` could replace
};

StoredFolders read_folders(const std::string& path, requests::Session& session) {
    StoredFolders out;
    std::string from = "null";
    do {
        const support::Json page = session.on_collection(
            "scroll_points",
            support::cat(
                R"("with_payload":["folder","origin","file","hash"],"limit":10000,"offset":)", from,
                R"(,"filter":{"must_not":[{"is_empty":{"key":"hash"}}]})"));
        for (const support::Json& point : page["points"].elements()) {
            const support::Json payload = point["payload"];
            const std::string origin = payload.find("origin") ? payload["origin"].text() : "";
            out.names_and_origins.emplace(payload["folder"].text(), origin);
            const std::string file = payload["file"].text();
            if (payload["folder"].text() == path || file.starts_with(path + '/'))
                out.files[file] = {origin, payload["hash"].text()};
        }
        from = page["next_page_offset"].raw();
    } while (from != "null");
    return out;
}

}  // namespace

std::string absolute_folder(const std::string& path) {
    std::string absolute;
    if (base::system::absolute_path(path.c_str(), absolute) != 0) return path;
    if (absolute.size() > 2 && absolute.ends_with("/.")) absolute.resize(absolute.size() - 2);
    return absolute;
}

bool is_name_taken(const std::string& path, requests::Session& session,
                   const std::function<std::string(const std::string&)>& hash_of_file) {
    if (base::system::is_absolute(path)) return false;
    const StoredFolders stored = read_folders(path, session);
    const std::string absolute = absolute_folder(path);
    if (stored.names_and_origins.contains({path, absolute})) return false;
    for (const auto& [name, origin] : stored.names_and_origins) {
        if (name == absolute) return true;
        if (!contains_folder(name, path) && !contains_folder(path, name)) continue;
        const auto there = attributes_at(origin), here = attributes_at(name);
        if (there && here && here->is_same_file(*there) && name == path) return false;
        if (there && !(here && here->is_same_file(*there))) return true;
    }
    // A folder whose origin is gone has moved if most of its files are here, unchanged. Passages of
    // version 0.4 have no origin, so the names must do.
    size_t doubtful = 0, found = 0;
    for (const auto& [name, file] : stored.files) {
        if (attributes_at(file.origin)) continue;
        ++doubtful;
        if (attributes_at(name) && (file.origin.empty() || hash_of_file(name) == file.hash))
            ++found;
    }
    return doubtful != 0 && 2 * found <= doubtful;
}

}  // namespace grape::cli::transfer
