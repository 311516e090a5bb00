// Parses arbitrary bytes as JSON. Valid JSON must survive a round trip through JsonWriter, and
// split_json(), encode_payload_text() and reading in small pieces must agree with parse_json().
#include <map>
#include <string>
#include <string_view>

#include "core/base/json_outline.h"
#include "core/payload/payload.h"
#include "fuzz/target.h"

namespace {

std::string written(const grape::base::JsonValue& value) {
    std::string out;
    grape::base::JsonWriter(out).value(value);
    return out;
}

std::string written_text(const grape::base::JsonText& text) {
    const auto value = grape::base::parse_json(text.text);
    fuzz_check(value.ok() && value->kind() == text.kind);
    return written(*value);
}

// Checks the result of split_json() against the parsed value: the value itself and its array
// elements or object members. If a name appears twice, the last member wins.
void check_parts(const grape::base::JsonParts& parts, const grape::base::JsonValue& value) {
    fuzz_check(written_text(parts.value) == written(value));
    if (value.kind() == grape::base::JsonKind::array) {
        fuzz_check(parts.parts.size() == value.items().size());
        for (size_t i = 0; i < parts.parts.size(); ++i) {
            fuzz_check(written_text(parts.parts[i].value) == written(value.items()[i]));
        }
    } else if (value.kind() == grape::base::JsonKind::object) {
        std::map<std::string, std::string> last;
        for (const auto& part : parts.parts) last[part.name] = written_text(part.value);
        for (const auto& [name, text] : last) {
            const grape::base::JsonValue* member = value.find(name);
            fuzz_check(member != nullptr && written(*member) == text);
        }
    } else {
        fuzz_check(parts.parts.empty());
    }
}

}  // namespace

GRAPE_FUZZ_TARGET(json)(const uint8_t* data, size_t size) {
    const std::string_view text(reinterpret_cast<const char*>(data), size);
    const auto value = grape::base::parse_json(text);
    const auto parts = grape::base::split_json(text);
    fuzz_check(parts.ok() == value.ok());
    for (const size_t piece_bytes : {size_t{1}, 1 + size % 17, 1 + size / 2}) {
        const auto pieces =
            grape::base::parse_json(text, {.limit = {}, .piece_bytes = piece_bytes});
        fuzz_check(pieces.ok() == value.ok());
        fuzz_check(!value.ok() || written(*pieces) == written(*value));
    }
    const auto payload = grape::payload::encode_payload_text(text, "payload");
    if (!value.ok()) {
        fuzz_check(!payload.ok());
        return 0;
    }
    const auto by_tree = grape::payload::encode_payload(*value, "payload");
    fuzz_check(payload.ok() == by_tree.ok());
    fuzz_check(!payload.ok() || *payload == *by_tree);
    check_parts(*parts, *value);
    const std::string once = written(*value);
    const auto again = grape::base::parse_json(once);
    fuzz_check(again.ok());
    fuzz_check(written(*again) == once);
    return 0;
}
