// The strict JSON parser: builds JsonValue trees from the events of RapidJSON's reader.
#include <charconv>
#include <iterator>
#include <unordered_map>

#include "core/base/json.h"
#include "core/base/json_reader.h"

namespace grape::base {
namespace {

// With fewer members, a linear search is faster than a hash table.
constexpr size_t kFewMembers = 16;

using Members = std::vector<JsonValue::Member>;

// Appends a member to `out`, or replaces the value if the key exists. `places` maps keys to
// positions in `out`; it is filled only for large objects.
void put_member(Members& out, std::unordered_map<std::string, size_t>& places, std::string&& key,
                JsonValue&& value) {
    if (out.size() < kFewMembers) {
        for (JsonValue::Member& member : out) {
            if (member.first == key) {
                member.second = std::move(value);
                return;
            }
        }
    } else {
        for (size_t i = places.size(); i < out.size(); ++i) places.emplace(out[i].first, i);
        const auto found = places.find(key);
        if (found != places.end()) {
            out[found->second].second = std::move(value);
            return;
        }
    }
    out.emplace_back(std::move(key), std::move(value));
}

bool is_digit(const char* at, const char* end) {
    return at < end && *at >= '0' && *at <= '9';
}

// Reads a number of the form -12.5, with any exponent. Returns its end, or null for all other
// texts, of which std::from_chars accepts more than JSON.
const char* read_plain_real(const char* begin, const char* end, double& value) {
    const char* const first = begin + (begin < end && *begin == '-' ? 1 : 0);
    const char* point = first;
    while (is_digit(point, end)) ++point;
    const bool is_plain = point != first && (point == first + 1 || *first != '0') &&
                          is_digit(point + 1, end) && *point == '.';
    if (!is_plain) return nullptr;
    const auto [last, error] = read_real(begin, end, value);
    // RapidJSON refuses 0.0e999.
    return error == std::errc() && (value != 0 || last == point + 2) ? last : nullptr;
}

// Handles RapidJSON's events. The keys and values of open containers are kept on two stacks. A
// container is built when it closes, because only then its size is known. Returning false stops the
// parser.
class Builder : public JsonHandler {
  public:
    explicit Builder(rapidjson::MemoryStream& stream) : JsonHandler(stream), next_(stream.src_) {
        values_.reserve(std::min<size_t>(stream.size_ / 8, 4096));
        keys_.reserve(8);
    }

    bool Null() { return add(JsonValue()); }
    bool Bool(bool value) { return add(JsonValue::of(value)); }
    bool Int(int value) { return add(JsonValue::of_integer(value)); }
    bool Uint(unsigned value) { return add(JsonValue::of_integer(value)); }
    bool Int64(int64_t value) { return add(JsonValue::of_integer(value)); }
    bool Uint64(uint64_t value) { return add(JsonValue::of_unsigned(value)); }
    bool Double(double rough) {
        double value = 0;
        too_big_ = !read_real(rough, &value);
        return !too_big_ && add(JsonValue::of_real(value));
    }
    bool String(const char* text, rapidjson::SizeType size, bool) {
        return is_sound(text, size) && add(JsonValue::of_string(std::string(text, size)));
    }
    bool Key(const char* text, rapidjson::SizeType size, bool) {
        if (!is_sound(text, size)) return false;
        keys_.emplace_back(text, size);
        return true;
    }
    bool StartObject() { return enter(); }
    bool StartArray() {
        if (!enter()) return false;
        array_starts_.push_back(values_.size());
        read_reals();
        return true;
    }
    bool EndObject(rapidjson::SizeType count) {
        JsonValue object = JsonValue::make_object();
        Members& members = object.members();
        members.reserve(count);
        std::unordered_map<std::string, size_t> places;
        const size_t first_value = values_.size() - count;
        const size_t first_key = keys_.size() - count;
        for (size_t i = 0; i < count; ++i) {
            put_member(members, places, std::move(keys_[first_key + i]),
                       std::move(values_[first_value + i]));
        }
        keys_.resize(first_key);
        return close(first_value, std::move(object));
    }
    bool EndArray(rapidjson::SizeType) {
        JsonValue array = JsonValue::make_array();
        const size_t first = array_starts_.back();
        array_starts_.pop_back();
        array.items().assign(
            std::make_move_iterator(values_.begin() + static_cast<ptrdiff_t>(first)),
            std::make_move_iterator(values_.end()));
        return close(first, std::move(array));
    }

    JsonValue take() { return std::move(values_.front()); }

  private:
    // Vectors are most of a large request, and RapidJSON would read their numbers twice. This reads
    // the reals at the start of an array. The reader then skips one byte, which it takes for '['.
    void read_reals() {
        const char* const end = stream_.end_;
        const auto skip_spaces = [end](const char* at) {
            while (at < end && (*at == ' ' || *at == '\n')) ++at;
            return at;
        };
        double value = 0;
        for (const char* at = skip_spaces(next_ + 1);;) {
            const char* const last = read_plain_real(at, end, value);
            const char* const mark = last == nullptr ? end : skip_spaces(last);
            if (mark == end || (*mark != ']' && *mark != ',')) return;
            at = skip_spaces(mark + 1);
            if (*mark == ',' && !is_digit(at, end) && (at == end || *at != '-')) return;
            add(JsonValue::of_real(value));
            next_ = *mark == ',' ? mark : mark - 1;
            if (*mark == ']') return;
        }
    }
    bool add(JsonValue&& value) {
        values_.push_back(std::move(value));
        return true;
    }
    bool close(size_t first_value, JsonValue&& container) {
        leave();
        values_.resize(first_value);
        return add(std::move(container));
    }

    std::vector<JsonValue> values_;
    std::vector<std::string> keys_;
    std::vector<size_t> array_starts_;  // in values_
    const char*& next_;                 // the position of the stream
};

}  // namespace

std::string_view describe(rapidjson::ParseErrorCode code) {
    switch (code) {
        case rapidjson::kParseErrorDocumentEmpty:
            return "the text is empty";
        case rapidjson::kParseErrorDocumentRootNotSingular:
            return "unexpected text after the value";
        case rapidjson::kParseErrorObjectMissName:
            return "expected a member name in quotes";
        case rapidjson::kParseErrorObjectMissColon:
            return "expected ':' after a member name";
        case rapidjson::kParseErrorObjectMissCommaOrCurlyBracket:
            return "expected ',' or '}'";
        case rapidjson::kParseErrorArrayMissCommaOrSquareBracket:
            return "expected ',' or ']'";
        case rapidjson::kParseErrorStringUnicodeEscapeInvalidHex:
            return "expected four hexadecimal digits after \\u";
        case rapidjson::kParseErrorStringUnicodeSurrogateInvalid:
        case rapidjson::kParseErrorTermination:
            return "unpaired surrogate in a string";
        case rapidjson::kParseErrorStringEscapeInvalid:
            return "invalid escape sequence or unescaped control character in a string";
        case rapidjson::kParseErrorStringMissQuotationMark:
            return "unterminated string";
        case rapidjson::kParseErrorStringInvalidEncoding:
            return "a string is not UTF-8";
        case rapidjson::kParseErrorNumberTooBig:
            return "a number is too large for a double";
        case rapidjson::kParseErrorNumberMissFraction:
            return "expected a digit after '.'";
        case rapidjson::kParseErrorNumberMissExponent:
            return "expected a digit in the exponent";
        default:
            return "expected a value";
    }
}

Result<JsonValue> parse_json(std::string_view text) {
    rapidjson::MemoryStream stream(text.data(), text.size());
    Builder builder(stream);
    GRAPE_TRY(read_json(text, stream, builder));
    return builder.take();
}

}  // namespace grape::base
