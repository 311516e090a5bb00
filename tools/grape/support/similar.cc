#include "tools/grape/support/similar.h"

#include "core/base/spelling/edit_distance.h"
#include "tools/grape/support/text.h"

namespace grape::cli::support {

std::string did_you_mean(std::string_view typed, const std::vector<std::string>& known) {
    std::string best;
    size_t least = typed.size() / 3 + 1;  // a larger distance is not a typo
    for (const std::string& word : known) {
        const bool begins = word.starts_with(typed) || typed.starts_with(word);
        const size_t distance = begins ? 0 : base::spelling::edit_distance(typed, word);
        if (distance >= least) continue;
        least = distance;
        best = word;
    }
    return best.empty() ? "" : cat("; did you mean ", best, "?");
}

}  // namespace grape::cli::support
