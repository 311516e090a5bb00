#include "core/index/text/languages.h"

#include <algorithm>

#include "core/base/cat.h"
#include "core/base/split.h"
#include "core/index/text/stopword_lists.h"

namespace grape::index::text {
namespace {

using enum Language::Stems;

constexpr Language kLanguages[] = {
    {"arabic", "ar", of_qdrant, false},
    {"armenian", "hy", of_qdrant, false},
    {"azerbaijani", "az", none, false},
    {"basque", "eu", own, false},
    {"bengali", "bn", none, false},
    {"catalan", "ca", own, false},
    {"chinese", "zh", none, true},
    {"danish", "da", of_qdrant, false},
    {"dutch", "nl", of_qdrant, false},
    {"english", "en", of_qdrant, false},
    {"finnish", "fi", of_qdrant, false},
    {"french", "fr", of_qdrant, false},
    {"german", "de", of_qdrant, false},
    {"greek", "el", of_qdrant, false},
    {"hebrew", "he", none, false},
    {"hindi", "hi", own, false},
    {"hinglish", "hi-en", none, false},
    {"hungarian", "hu", of_qdrant, false},
    {"indonesian", "id", own, false},
    {"irish", "ga", own, false},
    {"italian", "it", of_qdrant, false},
    {"japanese", "ja", none, true},
    {"kazakh", "kk", none, false},
    {"korean", "ko", none, true},
    {"lithuanian", "lt", own, false},
    {"nepali", "ne", own, false},
    {"norwegian", "no", of_qdrant, false},
    {"portuguese", "pt", of_qdrant, false},
    {"romanian", "ro", of_qdrant, false},
    {"russian", "ru", of_qdrant, false},
    {"serbian", "sr", own, false},
    {"slovene", "sl", none, false},
    {"spanish", "es", of_qdrant, false},
    {"swedish", "sv", of_qdrant, false},
    {"tajik", "tg", none, false},
    {"tamil", "ta", of_qdrant, false},
    {"thai", "th", none, true},
    {"turkish", "tr", of_qdrant, false},
    {"yiddish", "yi", own, false},
};

}  // namespace

const Language* find_language(std::string_view name) {
    if (name == "jp") name = "ja";  // Qdrant's spelling
    for (const Language& each : kLanguages) {
        if (name == each.name || name == each.short_name) return &each;
    }
    return nullptr;
}

std::string language_names(bool with_stopwords_only) {
    std::string out;
    for (const Language& each : kLanguages) {
        if (with_stopwords_only && !has_stopwords(each.name)) continue;
        base::cat_append(out, base::cat(out.empty() ? "" : " ", each.name));
    }
    return out;
}

bool has_stopwords(std::string_view language) {
    return std::ranges::find(kStopwordLists, language, &StopwordList::language) !=
           std::end(kStopwordLists);
}

bool for_each_stopword(std::string_view language,
                       const std::function<void(std::string_view)>& visit) {
    for (const StopwordList& list : kStopwordLists) {
        if (list.language != language) continue;
        std::string word;
        for (std::string_view rest = list.words; !rest.empty();) {
            const auto is_length = [](char each) { return each >= 'A' && each <= 'Z'; };
            word.resize(static_cast<size_t>(rest[0] - 'A'));
            for (rest.remove_prefix(1); !rest.empty() && !is_length(rest[0]); rest.remove_prefix(1))
                word += rest[0];
            visit(word);
        }
        return true;
    }
    return false;
}

}  // namespace grape::index::text
