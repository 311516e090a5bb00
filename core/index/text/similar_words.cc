#include "core/index/text/similar_words.h"

#include <algorithm>

#include "core/base/limits.h"

namespace grape::index::text {

void SimilarWords::offer(std::string_view token, uint64_t uses) {
    const std::pair<std::string_view, uint64_t> offered(token, uses);
    typos_.for_each_match(token, [this, &offered](size_t word, unsigned errors) {
        if (errors == 0) return;
        Candidates& all = found_[word];
        auto place = all.find(offered.first);
        if (place == all.end()) place = all.emplace(offered.first, Candidate{errors}).first;
        place->second.uses += offered.second;
        if (all.size() == 16 * base::limits::similar_words_max) keep_best(all);
    });
}

std::vector<SimilarWord> SimilarWords::take() {
    std::vector<SimilarWord> out;
    for (size_t word = 0; word < found_.size(); ++word) {
        keep_best(found_[word]);
        for (const auto& [token, each] : found_[word]) out.push_back({token, word, each.errors});
    }
    return out;
}

void SimilarWords::keep_best(Candidates& all) {
    if (all.size() <= base::limits::similar_words_max) return;
    std::vector<Candidates::iterator> order;
    for (auto each = all.begin(); each != all.end(); ++each) order.push_back(each);
    std::ranges::stable_sort(order, [](Candidates::iterator a, Candidates::iterator b) {
        return std::pair(a->second.errors, b->second.uses) <
               std::pair(b->second.errors, a->second.uses);
    });
    for (const auto each : std::span(order).subspan(base::limits::similar_words_max))
        all.erase(each);
}

}  // namespace grape::index::text
