// Reads what a failed answer of a provider asks for, by the rules of provider_rules.h.
// Thread-safe: pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "core/http_client/client.h"

namespace grape::net::server::call {

struct ProviderAnswer {
    enum class Kind : uint8_t {
        refused,    // for the size or the content of the texts
        limited,    // by a rate limit
        transient,  // a failure of the network or of the provider
        quota,      // used up for longer than a request can wait
        permanent
    };

    Kind kind;
    int64_t wait_ms;  // that the provider has named; negative: none
};

// Gets the headers of an answer, and keeps the wait that they name.
class WaitHeaders {
  public:
    void add(std::string_view name, std::string_view value);
    int64_t wait_ms(const http_client::Response& response) const;

  private:
    int64_t exact_ms_ = -1, retry_after_ms_ = -1;
};

ProviderAnswer judge_answer(const http_client::Response& response, const WaitHeaders& headers);
// Returns the provider's explanation for clients, without words that have a part of the key.
std::string explanation_of(const std::string& body, std::string_view key);
// Returns at most `size` bytes, and no part of a character.
std::string start_of_text(std::string_view text, size_t size);

}  // namespace grape::net::server::call
