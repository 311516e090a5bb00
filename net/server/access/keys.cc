#include "net/server/access/keys.h"

#include <openssl/crypto.h>
#include <strings.h>

#include "core/base/clock.h"
#include "net/server/access/token.h"

namespace grape::net::server::access {

using base::Status;

namespace {

// The time of the comparison does not show how much of a guess was right.
bool is_key(std::string_view given, const std::string& key) {
    return given.size() == key.size() && CRYPTO_memcmp(given.data(), key.data(), key.size()) == 0;
}

}  // namespace

std::string_view given_key(const http::Head& head) {
    if (const std::string_view key = head.header("api-key"); !key.empty()) return key;
    constexpr std::string_view kScheme = "bearer ";
    const std::string_view value = head.header("authorization");
    const bool is_bearer = value.size() > kScheme.size() &&
                           ::strncasecmp(value.data(), kScheme.data(), kScheme.size()) == 0;
    return is_bearer ? value.substr(kScheme.size()) : "";
}

void Keys::replace(const settings::Settings& settings) {
    const base::MutexLock lock(mutex_);
    settings_ = std::make_shared<const settings::Settings>(settings);
}

base::Result<Rights> Keys::authenticate(std::string_view given) const {
    std::shared_ptr<const settings::Settings> keys;
    {
        const base::MutexLock lock(mutex_);
        if (!settings_->has_key()) return Rights{.everywhere = Level::manage};
        keys = settings_;
    }
    if (given.empty()) {
        return Status::make_invalid("Must provide an API key or an Authorization bearer token");
    }
    if (is_key(given, keys->api_key) || is_key(given, keys->alternative_key)) {
        return Rights{.everywhere = Level::manage, .kind = "api_key"};
    }
    if (is_key(given, keys->read_only_key)) {
        return Rights{.everywhere = Level::read, .kind = "api_key"};
    }
    if (keys->accept_tokens) {
        const std::string secrets[] = {keys->api_key, keys->alternative_key};
        base::Result<Rights> rights =
            read_token(given, secrets, base::Clock::system().wall_ms() / 1000);
        if (rights.status().code() != base::Code::invalid) return rights;
    }
    return Status::make_invalid("Invalid API key or JWT");
}

}  // namespace grape::net::server::access
