// SimilarWords: collects the tokens that differ from the words of a query by typing errors. It
// keeps at most limits::similar_words_max for each word: those with the fewest errors, and then the
// most frequent ones. The words themselves are left out. Not thread-safe.
#pragma once

#include <map>
#include <span>
#include <string>
#include <vector>

#include "core/index/text/typos.h"

namespace grape::index::text {

struct SimilarWord {
    std::string token;
    size_t word = 0;  // its position in the query's words
    unsigned errors = 0;
};

class SimilarWords {
  public:
    explicit SimilarWords(std::span<const std::string> words)
        : typos_(words), found_(words.size()) {}

    bool wants(std::string_view token) const { return typos_.has_match(token); }
    // Notes that `uses` more texts contain the token.
    void offer(std::string_view token, uint64_t uses);
    std::vector<SimilarWord> take();

  private:
    struct Candidate {
        unsigned errors = 0;
        uint64_t uses = 0;
    };
    using Candidates = std::map<std::string, Candidate, std::less<>>;

    static void keep_best(Candidates& all);

    const Typos typos_;
    std::vector<Candidates> found_;  // for each word
};

}  // namespace grape::index::text
