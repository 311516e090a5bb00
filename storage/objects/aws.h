// Amazon's conventions: where settings and credentials come from, and how requests are signed
// (docs/archive.md). Thread-safe.
#pragma once

#include <functional>
#include <map>
#include <string>
#include <vector>

#include "core/base/clock.h"
#include "core/base/mutex.h"
#include "core/base/result.h"
#include "storage/objects/object_store.h"

namespace grape::storage::objects {

// Variables by name. Missing and empty ones are the same.
using Variables = std::map<std::string, std::string, std::less<>>;
// Those of this process that concern S3.
Variables aws_variables();

// Without an access key, requests are not signed.
struct Credentials {
    std::string access_key, secret_key, session_token;
};

class AwsAccount {
  public:
    // Unless `given` is empty, it takes the place of all other credentials.
    AwsAccount(Variables variables, Credentials given, const base::Clock& clock)
        : variables_(std::move(variables)), given_(std::move(given)), clock_(clock) {}

    // These two come from the variables or the profile, and are empty if neither has them.
    std::string region() const;
    std::string endpoint(std::string_view service) const;
    std::string variable(std::string_view name) const;
    // Whether any source has keys or a role. Sends no request.
    bool names_credentials() const;

    // Temporary credentials are renewed in time.
    base::Result<Credentials> credentials(const Stop& stop) GRAPE_EXCLUDES(mutex_);
    // Makes the next call of credentials() look at their source again.
    void distrust() GRAPE_EXCLUDES(mutex_);

  private:
    struct Found {
        Credentials credentials;
        uint64_t renew_ms = 0, end_ms = UINT64_MAX;
    };
    Variables profile() const;
    base::Result<Found> find(const Stop& stop) const;
    base::Result<Found> assume_role(const std::string& role, const std::string& token_file,
                                    const Stop& stop) const;

    const Variables variables_;
    const Credentials given_;
    const base::Clock& clock_;
    base::Mutex mutex_;
    Found found_ GRAPE_GUARDED_BY(mutex_) = {{}, 0, 0};
};

// The parts of a request that a signature covers. All are escaped already.
struct SignedParts {
    std::string_view method, path, query;        // the query is sorted by name
    std::map<std::string, std::string> headers;  // with `host` and `x-amz-content-sha256`
};
// Adds the headers of a signature of version 4.
base::Status sign(SignedParts& parts, const Credentials& credentials, std::string_view region,
                  uint64_t wall_ms);

}  // namespace grape::storage::objects
