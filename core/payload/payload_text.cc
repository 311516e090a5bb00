// encode_payload_text(): converts JSON text to the binary form of payloads without building a tree.
// Encoded values are pushed on a stack. When an array or object ends, its values are taken from the
// top of the stack and replaced by the encoded array or object.
//
// Each level of nesting copies its contents again, so encoding stops as soon as the payload is too
// deep or too large. encode_payload_text() then starts again with a tree, as encode_payload() does.
// That returns the exact error, or succeeds if a later member with the same key replaces the one
// that was too large.
#include <algorithm>
#include <vector>

#include "core/base/json_reader.h"
#include "core/payload/payload.h"
#include "core/payload/payload_append.h"

namespace grape::payload {
namespace {

// Initial capacities that are sufficient for most payloads.
constexpr size_t kTextBytes = 512, kPieces = 32;

// A stack of strings, stored in one buffer.
class TextStack {
  public:
    TextStack() {
        text_.reserve(kTextBytes);
        starts_.reserve(kPieces);
    }
    size_t count() const { return starts_.size(); }
    size_t bytes() const { return text_.size(); }
    // Returns where a piece starts, or the end of the buffer if there is no such piece.
    size_t start(size_t index) const {
        return index < starts_.size() ? starts_[index] : text_.size();
    }
    std::string_view piece(size_t index) const {
        return std::string_view(text_).substr(start(index), start(index + 1) - start(index));
    }
    std::string& push() {
        starts_.push_back(text_.size());
        return text_;
    }
    // Replaces all pieces from `index` on with one piece.
    void replace(size_t index, std::string_view piece) {
        drop(index);
        push().append(piece);
    }
    void drop(size_t index) {
        text_.resize(start(index));
        starts_.resize(index);
    }

  private:
    std::string text_;
    std::vector<size_t> starts_;
};

// Handles RapidJSON's events and encodes the values.
class Encoder : public base::JsonHandler {
  public:
    explicit Encoder(const rapidjson::MemoryStream& stream) : base::JsonHandler(stream) {
        container_.reserve(kTextBytes);
    }

    bool Null() { return append_tag(values_.push(), kTagNull), true; }
    bool Bool(bool value) { return append_tag(values_.push(), value ? kTagTrue : kTagFalse), true; }
    bool Int(int value) { return Int64(value); }
    bool Uint(unsigned value) { return Int64(value); }
    bool Int64(int64_t value) { return append_integer(values_.push(), value), true; }
    bool Uint64(uint64_t value) { return append_unsigned(values_.push(), value), true; }
    bool Double(double rough) {
        double value = 0;
        too_big_ = !read_real(rough, &value);
        if (!too_big_) append_real(values_.push(), value);
        return !too_big_;
    }
    bool String(const char* text, rapidjson::SizeType size, bool) {
        gave_up_ = size > base::limits::payload_bytes_max;
        if (gave_up_ || !is_sound(text, size)) return false;
        append_text(values_.push(), {text, size});
        return true;
    }
    bool Key(const char* text, rapidjson::SizeType size, bool) {
        gave_up_ = keys_.bytes() + values_.bytes() > base::limits::payload_bytes_max;
        if (gave_up_ || !is_sound(text, size)) return false;
        keys_.push().append(text, size);
        return true;
    }
    bool StartObject() { return open(); }
    bool StartArray() { return open(); }
    bool EndObject(rapidjson::SizeType count);
    bool EndArray(rapidjson::SizeType count);

    // Returns whether encoding stopped because the payload exceeded a limit.
    bool gave_up() const { return gave_up_; }
    std::string_view value() const { return values_.piece(0); }

  private:
    bool open() {
        if (!enter()) return false;
        gave_up_ = depth_ > base::limits::payload_depth_max;
        return !gave_up_;
    }
    // Replaces the values from `first` on with the container that has ended.
    bool close(size_t first) {
        values_.replace(first, container_);
        gave_up_ = container_.size() > base::limits::payload_bytes_max;
        return !gave_up_;
    }
    void sort_members(size_t first_key);

    TextStack values_, keys_;
    std::string container_;       // the container that is being encoded
    std::vector<size_t> member_;  // its members, sorted by key
    bool gave_up_ = false;
};

// Sorts the members by key. If a key appears twice, the last one wins.
void Encoder::sort_members(size_t first_key) {
    member_.resize(keys_.count() - first_key);
    for (size_t i = 0; i < member_.size(); ++i) member_[i] = i;
    const auto key = [&](size_t member) { return keys_.piece(first_key + member); };
    std::sort(member_.begin(), member_.end(), [&](size_t a, size_t b) {
        const int order = key(a).compare(key(b));
        return order != 0 ? order < 0 : a < b;
    });
    const auto begin = std::unique(member_.rbegin(), member_.rend(),
                                   [&](size_t a, size_t b) { return key(a) == key(b); });
    member_.erase(member_.begin(), begin.base());
}

bool Encoder::EndObject(rapidjson::SizeType count) {
    leave();
    const size_t first_value = values_.count() - count, first_key = keys_.count() - count;
    sort_members(first_key);
    size_t keys_size = 0, values_size = 0;
    for (const size_t member : member_) {
        keys_size += keys_.piece(first_key + member).size();
        values_size += values_.piece(first_value + member).size();
    }
    const uint8_t bits = offset_bits(std::max({member_.size(), keys_size, values_size}));
    container_.clear();
    append_head(container_, kTagObject, member_.size(), bits);
    for (const auto& [stack, first] : {std::pair(&keys_, first_key), {&values_, first_value}}) {
        size_t end = 0;
        for (const size_t member : member_) {
            append_offset(container_, end += stack->piece(first + member).size(), bits);
        }
    }
    for (const auto& [stack, first] : {std::pair(&keys_, first_key), {&values_, first_value}}) {
        for (const size_t member : member_) container_.append(stack->piece(first + member));
    }
    keys_.drop(first_key);
    return close(first_value);
}

bool Encoder::EndArray(rapidjson::SizeType count) {
    leave();
    const size_t first = values_.count() - count;
    const size_t size = values_.bytes() - values_.start(first);
    const uint8_t bits = offset_bits(std::max<size_t>(count, size));
    container_.clear();
    append_head(container_, kTagArray, count, bits);
    size_t end = 0;
    for (size_t i = first; i < values_.count(); ++i) {
        append_offset(container_, end += values_.piece(i).size(), bits);
    }
    for (size_t i = first; i < values_.count(); ++i) container_.append(values_.piece(i));
    return close(first);
}

}  // namespace

base::Result<std::string> encode_payload_text(std::string_view json, std::string_view field) {
    rapidjson::MemoryStream stream(json.data(), json.size());
    Encoder encoder(stream);
    const base::Status read = base::read_json(json, stream, encoder);
    if (encoder.gave_up()) {
        const base::Result<base::JsonValue> tree = base::parse_json(json);
        return tree.ok() ? encode_payload(*tree, field) : tree.status().within(field);
    }
    if (!read.ok()) return read.within(field);
    const PayloadView value(encoder.value());
    if (value.kind() == base::JsonKind::object) return std::string(value.encoded());
    return base::Status::make_invalid(field, ": expected an object, got ",
                                      base::name_of(value.kind()))
        .because(base::Reason::wrong_type);
}

}  // namespace grape::payload
