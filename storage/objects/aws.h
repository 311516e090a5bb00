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
#include "storage/objects/issuer.h"

namespace grape::storage::objects {

// Variables by name. Missing and empty ones are the same.
using Variables = std::map<std::string, std::string, std::less<>>;
// Those of this process that concern S3.
Variables aws_variables();

// Returns the address of a service of Amazon, such as "s3". `region` may be empty.
std::string amazon_url(std::string_view service, std::string_view region);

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

    // Temporary credentials are renewed in time. Code::busy means a failure that may soon pass.
    base::Result<Credentials> credentials(const Stop& stop) GRAPE_EXCLUDES(mutex_);
    // Makes the next call of credentials() look at their source again.
    void distrust() GRAPE_EXCLUDES(mutex_);

  private:
    using Found = IssuedCredentials;

    std::string profile_name() const;
    std::string settings_text(std::string_view path_variable, std::string_view usual) const;
    Variables profile(const std::string& name) const;
    Issuer issuer(const Stop& stop) const;
    base::Result<Found> find(const Stop& stop) const;
    base::Result<Found> from_variables() const;
    base::Result<Found> from_profile(const std::string& name, int depth, const Stop& stop) const;
    base::Result<Found> from_source_of(const Variables& role, const std::string& name, int depth,
                                       const Stop& stop) const;
    base::Result<Found> from_web_identity(const Role& role, const std::string& token_file,
                                          const Stop& stop) const;
    bool names_container() const;
    base::Result<Found> from_container(const Stop& stop) const;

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
    std::string_view service = "s3";
};
// Adds the headers of a signature of version 4.
base::Status sign(SignedParts& parts, const Credentials& credentials, std::string_view region,
                  uint64_t wall_ms);

}  // namespace grape::storage::objects
