#include "core/index/text/letters.h"

#include <utf8proc.h>

#include <algorithm>
#include <vector>

#include "core/index/text/unicode.h"

namespace grape::index::text {
namespace {

// Characters that do not decompose to their ASCII form, each followed by that form.
constexpr std::string_view kAsciiForms =
    "«\"»\"ÆAEÐDØOÞTHßssæaeðdøoþthĐDđdĦHħhıiĸqĿLŀlŁLłlŉnŊNŋnŒOEœoeŦT"
    "ŧtƀbƁBƂBƃbƆOƇCƈcƉDƊDƋDƌdƎEƐEƑFƒfƓGƕhvƖIƗIƘKƙkƚlƜMƝNƞnƟOƤPƥpƫtƬT"
    "ƭtƮTƲVƳYƴyƵZƶzƿwǝeǢAEǣaeǤGǥgǶHVǷWǼAEǽaeǾOǿoȜZȝzȠNȡdȢOUȣouȤZȥzȴl"
    "ȵnȶtȷjȸdbȹqpȺAȻCȼcȽLȾTȿsɀzɃBɄUɅVɆEɇeɈJɉjɊQɋqɌRɍrɎYɏyɐaɓbɔoɕcɖdɗd"
    "ɘeəaɚaɛeɜeɝeɞeɟjɠgɡgɢGɥhɦhɨiɪIɫlɬlɭlɯmɰmɱmɲnɳnɴNɵoɶOEɼrɽrɾrɿrʀR"
    "ʁRʂsʄjʇtʈtʉuʋvʌvʍwʎyʏYʐzʑzʗCʙBʚeʛGʜHʝjʞkʟLʠqʣdzʥdzʦtsʨtcʪlsʫlzʮh"
    "ʯhᴀAᴁAEᴂaeᴃBᴄCᴅDᴆDᴇEᴈeᴉiᴊJᴋKᴌLᴍMᴎNᴏOᴐOᴔoeᴕOUᴖoᴗoᴘPᴙRᴚRᴛTᴜUᴠVᴡWᴢZ"
    "ᵫueᵬbᵭdᵮfᵯmᵰnᵱpᵲrᵳrᵴsᵵtᵶzᵷgᵹgᵺthᵻIᵼiᵽpᵾUᶀbᶁdᶂfᶃgᶄkᶅlᶆmᶇnᶈpᶉrᶊsᶌv"
    "ᶍxᶎzᶏaᶑdᶒeᶓeᶔeᶕaᶖiᶗoᶙuẚaẛfẜsẝsẞSSỺLLỻllỼVỾYỿy‐-‑-‒-–-—-‘'’'‚'‛'"
    "“\"”\"„\"′'″\"‵'‶\"‸^‹'›'⁄/⁅[⁆]⁎*⁏;⁒%⁓~⁻-₋-ₔaↄc⓫11⓬12⓭13⓮14⓯15"
    "⓰16⓱17⓲18⓳19⓴20⓵1⓶2⓷3⓸4⓹5⓺6⓻7⓼8⓽9⓾10⓿0❛'❜'❝\"❞\"❨(❩)❪(❫)❬<❭>❮\""
    "❯\"❰<❱>❲[❳]❴{❵}❶1❷2❸3❹4❺5❻6❼7❽8❾9❿10➀1➁2➂3➃4➄5➅6➆7➇8➈9➉10➊1➋2➌3"
    "➍4➎5➏6➐7➑8➒9➓10ⱠLⱡlⱢLⱣPⱤRⱥaⱦtⱧHⱨhⱩKⱪkⱫZⱬzⱮMⱯaⱱvⱲWⱳwⱴvⱵHⱶhⱸeⱺoⱻE"
    "⸨((⸩))ꜨTZꜩtzꜰFꜱSꜲAAꜳaaꜴAOꜵaoꜶAUꜷauꜸAVꜹavꜺAVꜻavꜼAYꜽayꜾcꜿcꝀKꝁkꝂKꝃk"
    "ꝄKꝅkꝆLꝇlꝈLꝉlꝊOꝋoꝌOꝍoꝎOOꝏooꝐPꝑpꝒPꝓpꝔPꝕpꝖQꝗqꝘQꝙqꝚRꝛrꝞVꝟvꝠVYꝡvyꝢZꝣz"
    "ꝦTHꝧthꝨVꝹDꝺdꝻFꝼfꝽGꝾGꝿgꞀLꞁlꞂRꞃrꞄsꞅSꞆTꟻFꟼpꟽMꟾIꟿM";

utf8proc_category_t category_of(char32_t character) {
    return utf8proc_category(static_cast<utf8proc_int32_t>(character));
}

bool has_ascii_only(std::string_view text) {
    return std::ranges::all_of(text, [](char each) { return (each & 0x80) == 0; });
}

// Modifier letters, mathematical letters and units decompose to ASCII too, but are not folded.
bool folds_by_decomposing(char32_t character) {
    return is_within(character, {{0x00B2, 0x00B3},
                                 {0x00B9, 0x00B9},
                                 {0x00C0, 0x018E},
                                 {0x0190, 0x02AF},
                                 {0x1D62, 0x1D65},
                                 {0x1E00, 0x1EFF},
                                 {0x2010, 0x2016},
                                 {0x2033, 0x203C},
                                 {0x2047, 0x2049},
                                 {0x2070, 0x2094},
                                 {0x2460, 0x24FF},
                                 {0x2C7C, 0x2C7C},
                                 {0xFB00, 0xFB04},
                                 {0xFB06, 0xFB06},
                                 {0xFF01, 0xFF3F},
                                 {0xFF41, 0xFF5B},
                                 {0xFF5D, 0xFF5E}});
}

void append_ascii_form(std::string& out, char32_t character, std::string_view bytes) {
    const bool may_be_listed =
        is_within(character, {{0x00AB, 0x02AF}, {0x1D00, 0x2E29}, {0xA728, 0xA7FF}});
    const size_t found = may_be_listed ? kAsciiForms.find(bytes) : std::string_view::npos;
    if (found != std::string_view::npos) {
        for (const char each : kAsciiForms.substr(found + bytes.size())) {
            if ((each & 0x80) != 0) break;
            out += each;
        }
    } else if (folds_by_decomposing(character)) {
        append_folded(out, character);
    } else {
        out += bytes;
    }
}

bool has_case(char32_t character) {
    const utf8proc_category_t category = category_of(character);
    return category >= UTF8PROC_CATEGORY_LU && category <= UTF8PROC_CATEGORY_LT;
}

// Unicode's Case_Ignorable, without rare characters.
bool is_between_cases(char32_t character) {
    const utf8proc_category_t category = category_of(character);
    return category == UTF8PROC_CATEGORY_MN || category == UTF8PROC_CATEGORY_LM ||
           category == UTF8PROC_CATEGORY_SK || category == UTF8PROC_CATEGORY_CF ||
           std::u32string_view(U"'.:\u00B7\u0387\u2018\u2019").contains(character);
}

bool begins_with_case(std::string_view text) {
    while (!text.empty()) {
        const char32_t character = take_character(text);
        if (!is_between_cases(character)) return has_case(character);
    }
    return false;
}

// Takes up to 128 characters. utf8proc sorts marks in quadratic time, so it gets short parts. They
// end before a character that combines with none before it, unless a text has dozens of marks in a
// row.
std::string_view take_part(std::string_view& text) {
    const std::string_view all = text;
    for (size_t count = 0; count < 128 && !text.empty(); ++count) {
        std::string_view rest = text;
        const char32_t next = take_character(rest);
        const bool combines =
            is_mark(next) || is_within(next, {{0x1160, 0x11FF}, {0xFF9E, 0xFF9F}});
        if (count >= 64 && !combines) break;
        text = rest;
    }
    return all.substr(0, all.size() - text.size());
}

}  // namespace

bool is_within(char32_t character, std::initializer_list<std::pair<char32_t, char32_t>> ranges) {
    return std::ranges::any_of(ranges, [character](const auto& range) {
        return character >= range.first && character <= range.second;
    });
}

bool is_alphanumeric(char32_t character) {
    if (!is_mark(character)) return is_word_character(character);
    // The marks for which is_word_character() differs from Unicode.
    return is_word_character(character) !=
           is_within(character,
                     {{0x0345, 0x0345}, {0x0363, 0x036F}, {0x05C4, 0x05C5}, {0x06ED, 0x06ED},
                      {0x0816, 0x0817}, {0x081B, 0x0823}, {0x0825, 0x0827}, {0x0829, 0x082C},
                      {0x08D4, 0x08DF}, {0x08E3, 0x08E9}, {0x08F3, 0x08FF}, {0x0AFD, 0x0AFF},
                      {0x0B55, 0x0B55}, {0x0E3A, 0x0E3A}, {0x0E47, 0x0E47}, {0x0E4C, 0x0E4C},
                      {0x0E4E, 0x0E4E}, {0x0ECC, 0x0ECC}, {0x0F3E, 0x0F3F}, {0x0F71, 0x0F72},
                      {0x0F74, 0x0F74}, {0x0F7A, 0x0F7D}, {0x0F80, 0x0F80}, {0x0F82, 0x0F83},
                      {0x108D, 0x108D}, {0x17B4, 0x17B5}, {0x17C9, 0x17D1}, {0x17D3, 0x17D3},
                      {0x18A9, 0x18A9}, {0x1A17, 0x1A18}, {0x1ABF, 0x1AC0}, {0x1ACC, 0x1ACE},
                      {0x1CE1, 0x1CE1}, {0x1CF7, 0x1CF7}, {0x1DD3, 0x1DF4}, {0x2DE0, 0x2DFF},
                      {0xA674, 0xA67B}, {0xA69E, 0xA69F}, {0xAAB0, 0xAAB0}, {0xAAB2, 0xAAB4},
                      {0xAAB7, 0xAAB8}, {0xAABE, 0xAABE}, {0xABEC, 0xABEC}});
}

bool is_alphabetic(char32_t character) {
    const utf8proc_category_t category = category_of(character);
    return category != UTF8PROC_CATEGORY_ND && category != UTF8PROC_CATEGORY_NO &&
           is_alphanumeric(character);
}

bool is_upper_case(char32_t character) {
    return category_of(character) == UTF8PROC_CATEGORY_LU ||
           is_within(character,
                     {{0x2160, 0x216F}, {0x24B6, 0x24CF}});  // Roman numbers, circled letters
}

bool is_punctuation_or_space(char32_t character) {
    const utf8proc_category_t category = category_of(character);
    return (category >= UTF8PROC_CATEGORY_PC && category <= UTF8PROC_CATEGORY_PO) ||
           (category >= UTF8PROC_CATEGORY_ZS && category <= UTF8PROC_CATEGORY_ZP);
}

std::string_view normalize(std::string_view text, Normal form, std::string& memory) {
    // Characters below U+0300 are composed.
    const unsigned first_to_change = form == Normal::nfc ? 0xCC : 0x80;
    const auto may_change = [&](unsigned char byte) { return byte >= first_to_change; };
    if (std::ranges::none_of(text, may_change)) return text;
    const auto options = static_cast<utf8proc_option_t>(
        UTF8PROC_STABLE | (form == Normal::nfkd ? UTF8PROC_DECOMPOSE : UTF8PROC_COMPOSE) |
        (form == Normal::nfc ? 0 : UTF8PROC_COMPAT));
    constexpr size_t kDecomposedMax = 18;  // characters that one can become
    std::vector<utf8proc_int32_t> characters(std::min<size_t>(text.size(), 128) * kDecomposedMax);
    memory.clear();
    while (!text.empty()) {
        const std::string_view part = take_part(text);
        auto count = utf8proc_decompose(reinterpret_cast<const utf8proc_uint8_t*>(part.data()),
                                        std::ssize(part), characters.data(), std::ssize(characters),
                                        options);
        if (count < 0) {  // not UTF-8
            memory += part;
            continue;
        }
        count = utf8proc_normalize_utf32(characters.data(), count, options);
        std::for_each_n(characters.begin(), count, [&](utf8proc_int32_t each) {
            append_character(memory, static_cast<char32_t>(each));
        });
    }
    return memory;
}

void fold_to_ascii(std::string& word) {
    if (has_ascii_only(word)) return;
    std::string folded;
    for (std::string_view rest = word; !rest.empty();) {
        const std::string_view before = rest;
        const char32_t character = take_character(rest);
        append_ascii_form(folded, character, before.substr(0, before.size() - rest.size()));
    }
    word.swap(folded);
}

void to_lower_case(std::string& word, bool keeps_dot) {
    if (has_ascii_only(word)) {
        for (char& each : word)
            each = static_cast<char>(each >= 'A' && each <= 'Z' ? each + 32 : each);
        return;
    }
    constexpr char32_t kSigma = 0x03A3, kFinalSigma = 0x03C2, kDottedI = 0x0130, kDot = 0x0307;
    std::string result;
    bool follows_case = false;
    for (std::string_view rest = word; !rest.empty();) {
        const char32_t character = take_character(rest);
        const bool is_final = character == kSigma && follows_case && !begins_with_case(rest);
        append_character(result, is_final ? kFinalSigma : lower(character));
        if (character == kDottedI && keeps_dot) append_character(result, kDot);
        if (!is_between_cases(character)) follows_case = has_case(character);
    }
    word.swap(result);
}

}  // namespace grape::index::text
