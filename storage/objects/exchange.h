// Exchanger: sends requests for objects, and repeats them after passing failures, as Amazon's
// clients do. Thread-safe.
#pragma once

#include <atomic>
#include <map>
#include <optional>
#include <span>
#include <string>

#include "core/http_client/client.h"
#include "storage/objects/http_store.h"

namespace grape::storage::objects {

struct Exchange {
    const char* method = "GET";
    std::string name = {};   // of the object; empty: the bucket
    std::string query = {};  // escaped and sorted; each member has an equals sign
    std::map<std::string, std::string> headers = {};
    std::string_view body = {};
    // Unless `out` is empty, it receives the bytes from `offset` on.
    uint64_t offset = 0;
    base::MutableBytes out = {};
    http_client::Response response = {};
};

class Exchanger {
  public:
    // For a web server.
    explicit Exchanger(std::string url);
    // Call check() before anything else.
    explicit Exchanger(BucketSettings settings);
    base::Status check() const;

    const std::string& address() const { return address_; }
    // Null for a web server.
    const BucketSettings* bucket() const { return account_ ? &settings_ : nullptr; }
    // Runs the exchanges at the same time. Returns the first failure, which is Code::conflict if a
    // condition did not hold.
    base::Status run(std::span<Exchange> exchanges, const Stop& stop);

  private:
    struct Attempt;
    struct Verdict {
        base::Status failure = {};
        bool may_pass = false;
    };

    base::Result<Credentials> find_credentials(const Stop& stop);
    base::Status prepare(Attempt& attempt, const Credentials& credentials,
                         http_client::Request& request);
    Verdict judge(const Attempt& attempt);
    Verdict judge_refusal(const Attempt& attempt, const std::string& place);
    // Returns the URL of the top folder, without a slash at the end.
    std::string top_url(const std::string& region) const;
    std::string region() GRAPE_EXCLUDES(mutex_);

    BucketSettings settings_;
    std::optional<AwsAccount> account_;
    std::string address_;
    http_client::TlsFiles tls_;
    uint32_t attempts_max_ = 4;
    http_client::Client client_;
    base::Mutex mutex_;
    std::string region_ GRAPE_GUARDED_BY(mutex_);  // the store may correct it
};

}  // namespace grape::storage::objects
