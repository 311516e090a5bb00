// Issuer: asks for temporary credentials, at Amazon's STS or at the agent of a container.
// Each call sends one request. Code::busy means a failure that may soon pass. Thread-safe.
#pragma once

#include <string>
#include <string_view>

#include "core/base/clock.h"
#include "storage/objects/object_store.h"

namespace grape::storage::objects {

// Without an access key, requests are not signed.
struct Credentials {
    std::string access_key, secret_key, session_token;
};

struct IssuedCredentials {
    Credentials credentials;
    uint64_t renew_ms = 0, end_ms = UINT64_MAX;
};

struct Role {
    std::string arn, session_name, external_id;  // the last two may be empty
};

struct Issuer {
    std::string sts_url, region;
    std::string authorities;  // a file of certificates; may be empty
    const base::Clock& clock;
    const Stop& stop;

    base::Result<IssuedCredentials> exchange_token(const Role& role, std::string_view token) const;
    base::Result<IssuedCredentials> assume_role(const Role& role, const Credentials& own) const;
    // `token` may be empty.
    base::Result<IssuedCredentials> ask_container(const std::string& url,
                                                  std::string_view token) const;
};

// Returns the address that the two variables of a container name. Refuses plain HTTP to a host that
// is not this machine or Amazon's agent on it, because the request has a token.
base::Result<std::string> container_url(std::string_view relative_uri, std::string_view full_uri);

}  // namespace grape::storage::objects
