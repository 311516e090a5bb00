#include "core/request/shard_keys.h"

#include <algorithm>
#include <charconv>

namespace grape::request {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;
using payload::IdKind;
using payload::PointId;

namespace {

constexpr size_t kTagBytesMax = 200, kIdDigits = 20;
constexpr std::string_view kTagMarks = "#%@";

// Writes the marks as %0, %1 and %2.
std::string escape_marks(std::string_view text) {
    std::string out;
    for (const char each : text) {
        const size_t mark = kTagMarks.find(each);
        out += mark == kTagMarks.npos ? std::string(1, each) : base::cat('%', mark);
    }
    return out;
}

std::string unescape_marks(std::string_view text) {
    std::string out;
    for (size_t i = 0; i < text.size(); ++i) {
        const bool is_mark =
            text[i] == '%' && i + 1 < text.size() && text[i + 1] >= '0' && text[i + 1] <= '2';
        out += is_mark ? kTagMarks[static_cast<size_t>(text[++i] - '0')] : text[i];
    }
    return out;
}

std::optional<uint64_t> whole_number_in(std::string_view text) {
    uint64_t number = 0;
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
    if (error != std::errc() || end != text.data() + text.size()) return std::nullopt;
    return number;
}

std::string_view stem_of(const PointId& stored) {
    return stored.as_string().substr(0, stored.as_string().find('@'));
}

}  // namespace

ShardKeysPtr shard_keys_in(const JsonValue& settings) {
    const JsonValue* method = settings.find("sharding_method");
    if (method == nullptr || method->as_string() != "custom") return nullptr;
    auto out = std::make_shared<ShardKeys>();
    // Stored settings are sorted.
    for (const auto& [name, options] : settings.members()) {
        const JsonValue* state = options.find("state");  // see core/rest/key_states.h
        if (name.starts_with(kShardKeySetting) && (!state || state->as_string() == "Active"))
            out->tags.push_back(name.substr(kShardKeySetting.size()));
    }
    return out;
}

// An empty string has the tag "#", because no tag is empty.
Result<std::string> tag_of(const JsonValue& key, std::string_view field) {
    if (key.is_integer() && key.as_real() >= 0) return base::cat('#', key.as_unsigned());
    if (!key.is(JsonKind::string))
        return Status::make_invalid(field, ": must be a string, or a whole number from 0");
    std::string tag = key.as_string().empty() ? "#" : escape_marks(key.as_string());
    if (tag.size() <= kTagBytesMax) return tag;
    return Status::make_limit(field, ": is too long (maximum ", kTagBytesMax, " bytes)");
}

JsonValue key_of(std::string_view tag) {
    if (!tag.starts_with('#')) return JsonValue::of_string(unescape_marks(tag));
    const std::optional<uint64_t> number = whole_number_in(tag.substr(1));
    return number ? JsonValue::of_unsigned(*number) : JsonValue::of_string("");
}

Result<PointId> stored_id(const PointId& id, std::string_view tag) {
    std::string text = escape_marks(id.to_string());
    if (id.kind() == IdKind::number) text.insert(0, kIdDigits - text.size(), '0');
    const char* kind = id.kind() == IdKind::number ? "" : id.kind() == IdKind::uuid ? "u" : "w";
    return PointId::from_text(base::cat(kind, text, '@', tag), "id with its shard key");
}

// 'A' follows '@', and no stem contains '@'.
PointId after_stored_id(const PointId& stored) {
    if (tag_in(stored).empty()) return stored;
    return PointId::from_text(base::cat(stem_of(stored), 'A')).value();
}

std::string_view tag_in(const PointId& stored) {
    return plain_id(stored) == stored ? "" : stored.as_string().substr(stem_of(stored).size() + 1);
}

PointId plain_id(const PointId& stored) {
    const std::string_view stem = stem_of(stored);
    if (stem.empty() || stem.size() + 1 >= stored.as_string().size()) return stored;
    if (stem[0] == 'u' || stem[0] == 'w') {
        const Result<PointId> id = PointId::from_text(unescape_marks(stem.substr(1)));
        return id.ok() ? *id : stored;
    }
    const std::optional<uint64_t> number = whole_number_in(stem);
    return number && stem.size() == kIdDigits ? PointId::number(*number) : stored;
}

}  // namespace grape::request
