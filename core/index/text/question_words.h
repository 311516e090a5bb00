// Finds the words of a question that say less, or more, than their frequency in a collection
// suggests. Nothing that is stored depends on this. Thread-safe: a pure function.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/index/text/tokenizer.h"

namespace grape::index::text {

enum class WordRole : uint8_t {
    plain,
    common,  // a stop word of the language that has the most stop words in the question
    name     // it has a digit, or a capital letter that does not begin a sentence
};

// Returns the role of each term. `terms` are the sorted tokens that `tokenizer` has made from the
// question.
std::vector<WordRole> roles_in_question(std::string_view question, const Tokenizer& tokenizer,
                                        std::span<const std::string> terms);

}  // namespace grape::index::text
