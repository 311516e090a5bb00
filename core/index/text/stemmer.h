// Stemmer: reduces words to their stems, with the Snowball algorithms of libstemmer. Thread-safe:
// each call borrows its own libstemmer object, because these objects have mutable state.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "core/base/mutex.h"
#include "core/base/result.h"

struct sb_stemmer;

namespace grape::index::text {

class Stemmer {
  public:
    // Returns Code::unsupported if libstemmer does not have the language, or if the build has no
    // stemmers.
    static base::Result<std::shared_ptr<const Stemmer>> make(std::string_view language);
    ~Stemmer();
    Stemmer(const Stemmer&) = delete;
    Stemmer& operator=(const Stemmer&) = delete;

    // Replaces a lower-case UTF-8 word by its stem. Words of more than 1024 bytes stay as they are.
    void stem(std::string& word) const;

  private:
    explicit Stemmer(std::string language) : language_(std::move(language)) {}
    sb_stemmer* take() const;
    void give_back(sb_stemmer* stemmer) const;

    const std::string language_;
    mutable base::Mutex mutex_;
    mutable base::Condition given_back_;
    mutable size_t created_ GRAPE_GUARDED_BY(mutex_) = 0;  // idle or in use
    mutable std::vector<sb_stemmer*> idle_ GRAPE_GUARDED_BY(mutex_);
};

}  // namespace grape::index::text
