// KeptVectors: the vectors that a provider has computed for requests that then failed, so that
// their repetitions need not pay again. The oldest ones make room. Thread-safe.
#pragma once

#include <list>
#include <map>
#include <optional>
#include <string>

#include "core/base/mutex.h"
#include "core/embed/embedder.h"

namespace grape::net::server::call {

class KeptVectors {
  public:
    explicit KeptVectors(uint64_t bytes_max) : bytes_max_(bytes_max) {}

    bool empty() GRAPE_EXCLUDES(mutex_);
    // `vector` must own its numbers.
    void keep(embed::Role role, const std::string& text, const request::VectorData& vector)
        GRAPE_EXCLUDES(mutex_);
    // Returns the vector and forgets it.
    std::optional<request::VectorData> take(embed::Role role, const std::string& text)
        GRAPE_EXCLUDES(mutex_);

  private:
    using Key = std::pair<embed::Role, std::string>;  // with a hash of the text
    using Entries = std::list<std::pair<Key, request::VectorData>>;

    void erase(Entries::iterator entry) GRAPE_REQUIRES(mutex_);

    const uint64_t bytes_max_;
    base::Mutex mutex_;
    Entries entries_ GRAPE_GUARDED_BY(mutex_);  // the oldest first
    std::map<Key, Entries::iterator> by_key_ GRAPE_GUARDED_BY(mutex_);
    uint64_t bytes_ GRAPE_GUARDED_BY(mutex_) = 0;
};

}  // namespace grape::net::server::call
