#include "core/index/field/uuid_spellings.h"

#include <algorithm>
#include <array>

#include "core/base/cat.h"

namespace grape::index::field {
namespace {

struct UuidForm {
    size_t size;
    std::string_view before, after;
};
constexpr size_t kUuidDigits = 32;
constexpr std::array<UuidForm, 4> kUuidForms = {
    {{36, "", ""}, {kUuidDigits, "", ""}, {38, "{", "}"}, {45, "urn:uuid:", ""}}};

bool is_lower_hex(char c) {
    return c >= 'a' && c <= 'f';
}
bool is_upper_hex(char c) {
    return c >= 'A' && c <= 'F';
}

// Returns the position of the form that has the text's size, or the number of forms.
size_t uuid_form_of(std::string_view text) {
    return static_cast<size_t>(std::ranges::find(kUuidForms, text.size(), &UuidForm::size) -
                               kUuidForms.begin());
}

}  // namespace

UuidSpellings uuid_spelling_of(std::string_view text) {
    if (!payload::parse_uuid(text)) return 0;
    const size_t first = std::ranges::any_of(text, is_upper_hex) ? kUuidForms.size() : 0;
    return static_cast<UuidSpellings>(1U << (first + uuid_form_of(text)));
}

bool is_mixed_case_uuid(std::string_view text) {
    const size_t form = uuid_form_of(text);
    if (form == kUuidForms.size()) return false;
    const std::string_view digits = text.substr(kUuidForms[form].before.size());
    return std::ranges::any_of(digits, is_upper_hex) && std::ranges::any_of(digits, is_lower_hex) &&
           payload::parse_uuid(text).has_value();
}

void spell_uuid(const payload::UuidBytes& uuid, UuidSpellings spellings,
                std::vector<std::string>& out) {
    for (size_t bit = 0; bit < 2 * kUuidForms.size(); ++bit) {
        if ((spellings & (1U << bit)) == 0) continue;
        const UuidForm& form = kUuidForms[bit % kUuidForms.size()];
        std::string digits = payload::format_uuid(uuid);
        if (form.size == kUuidDigits) std::erase(digits, '-');
        if (bit >= kUuidForms.size()) {
            for (char& c : digits) c = is_lower_hex(c) ? static_cast<char>(c - 'a' + 'A') : c;
        }
        out.push_back(base::cat(form.before, digits, form.after));
    }
}

}  // namespace grape::index::field
