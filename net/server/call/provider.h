// Provider: lets a provider of models compute the vectors of texts, by HTTP. It takes the same
// steps as grapedb/_service.py, with the rules of provider_rules.h. Thread-safe.
#pragma once

#include <atomic>
#include <memory>
#include <span>

#include "core/base/mutex.h"
#include "core/embed/embedder.h"
#include "net/server/call/kept_vectors.h"
#include "net/server/call/provider_answer.h"
#include "net/server/call/provider_rules.h"
#include "net/server/settings/settings.h"

namespace grape::net::server::call {

class Provider {
  public:
    // How long a request can wait before a repetition.
    struct Caller {
        uint64_t end_us;                               // on the monotonic clock
        std::function<const char*()> why_not_to_wait;  // returns null while it can
        int64_t& retry_after_s;                        // gets a wait that was too long
    };

    // Returns null without `embedder.provider`. The settings must outlive the provider.
    static base::Result<std::unique_ptr<Provider>> make(const settings::Settings& settings);
    Provider(const settings::Settings& settings, const rules::Provider& rules);

    // A second name of the model, for texts that get the prefixes it needs. Empty if it needs none,
    // or if the settings have prefixes.
    const std::string& prefixed_model() const { return prefixed_model_; }
    // After an error, the finished vectors are kept for the next call with their texts.
    base::Result<std::vector<embed::Vector>> embed(const embed::Texts& texts, const Caller& caller);

  private:
    using Part = std::span<const std::string* const>;
    struct Attempts;
    class Turn;

    std::string request_for(Part texts, bool are_queries) const;
    http_client::Response post(Part texts, const embed::Texts& call, WaitHeaders& headers);
    base::Status read_vectors(const std::string& answer, size_t count,
                              std::vector<request::VectorData>& out) const;
    // Appends the vectors of the texts, also those that are finished before an error.
    base::Status send(Part texts, const embed::Texts& call, const Caller& caller,
                      std::vector<request::VectorData>& out);
    // Waits before a repetition, or returns the error that ends the call.
    base::Status pause_after(const http_client::Response& response, const ProviderAnswer& answer,
                             const embed::Texts& call, const Caller& caller, Attempts& attempts);
    std::string describe(const http_client::Response& response) const;

    const settings::Settings& settings_;
    const rules::Provider& rules_;
    std::string model_, prefixed_model_, url_;
    http_client::Client client_;
    KeptVectors kept_{rules::kKeptBytesMax};
    std::atomic<uint64_t> successes_ = 0;  // of all calls
    base::Mutex mutex_;
    base::Condition has_turn_[2];                        // by role
    uint32_t sending_[2] GRAPE_GUARDED_BY(mutex_) = {};  // by role
};

}  // namespace grape::net::server::call
