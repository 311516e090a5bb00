#include "net/server/old_secrets.h"

#include "core/base/file.h"
#include "core/engine/database.h"
#include "storage/crypto/placeholder.h"
#include "storage/directory/directory_keys.h"

namespace grape::net::server {

namespace {

// Hidden, because a new node needs a directory without visible files.
constexpr const char* kRealTokenName = ".real-token";

}  // namespace

bool is_stored_secret(const settings::Settings& settings, std::string settings::Settings::*secret,
                      bool can_be_expanded) {
    using settings::Settings;
    if (settings.storage_path.empty()) return false;
    const base::Path directory(settings.storage_path);
    if (secret == &Settings::cluster_token || secret == &Settings::alternative_token)
        return base::exists(directory / "log/GRAPE") && !base::exists(directory / kRealTokenName);
    if (secret != &Settings::encryption_key && secret != &Settings::alternative_encryption_key)
        return false;
    // An archive is only read, and its key cannot be tried here.
    if (engine::names_archive(settings.storage_path)) return !can_be_expanded;
    const auto opens = [&](const base::Path& path) {
        return base::exists(path / "KEYS") &&
               storage::directory::check_key(path, settings.*secret).ok();
    };
    return opens(directory) || opens(directory / "log");
}

base::Status mark_real_token(const settings::Settings& settings) {
    using storage::crypto::has_placeholder;
    const base::Path directory(settings.storage_path);
    const bool is_node = !settings.bootstrap.empty() || !settings.join.empty() ||
                         base::exists(directory / "log/GRAPE");
    const bool is_real = !settings.cluster_token.empty() &&
                         !has_placeholder(settings.cluster_token) &&
                         !has_placeholder(settings.alternative_token);
    if (!is_node || !is_real || base::exists(directory / kRealTokenName)) return {};
    GRAPE_TRY(base::make_directory(directory, nullptr));
    GRAPE_TRY(
        base::File::open(directory / kRealTokenName, base::File::Mode::create, nullptr).status());
    return base::sync_directory(directory, nullptr);
}

}  // namespace grape::net::server
