// encode_payload_text(): converts JSON text to the binary form of payloads without building a tree.
// Encoded values are pushed on a stack. When an array or object ends, its values are taken from the
// top of the stack and replaced by the encoded array or object.
//
// Each level of nesting copies its contents again, so a text of several pieces is encoded from a
// tree.
#include <algorithm>
#include <array>
#include <vector>

#include "core/base/json_reader.h"
#include "core/payload/payload.h"
#include "core/payload/payload_append.h"
#include "core/payload/payload_limit.h"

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

// Encodes the values that read_json() finds in a text of one piece.
class Encoder {
  public:
    Encoder() { container_.reserve(kTextBytes); }

    void null() { append_tag(values_.push(), kTagNull); }
    void boolean(bool value) { append_tag(values_.push(), value ? kTagTrue : kTagFalse); }
    void integer(int64_t value) { append_integer(values_.push(), value); }
    void unsigned_integer(uint64_t value) { append_unsigned(values_.push(), value); }
    void real(double value) { append_real(values_.push(), value); }
    void string(std::string_view text) { append_text(values_.push(), text); }
    void name(std::string_view text) { keys_.push().append(text); }
    void open(base::JsonKind, size_t children) {
        children_[depth_++] = children;
        is_too_deep_ |= depth_ > base::limits::payload_depth_max;
    }
    void close(base::JsonKind kind) {
        const size_t count = children_[--depth_];
        kind == base::JsonKind::object ? end_object(count) : end_array(count);
    }

    bool is_too_deep() const { return is_too_deep_; }
    PayloadView value() const { return PayloadView(values_.piece(0)); }

  private:
    // These replace the last `count` values with their container.
    void end_object(size_t count);
    void end_array(size_t count);
    void sort_members(size_t first_key);

    TextStack values_, keys_;
    std::string container_;       // the container that is being encoded
    std::vector<size_t> member_;  // its members, sorted by key
    std::array<size_t, base::limits::json_depth_max> children_;  // of the open containers
    size_t depth_ = 0;
    bool is_too_deep_ = false;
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

void Encoder::end_object(size_t count) {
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
    values_.replace(first_value, container_);
}

void Encoder::end_array(size_t count) {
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
    values_.replace(first, container_);
}

}  // namespace

base::Result<std::string> encode_payload_text(std::string_view json, std::string_view field) {
    // A byte of JSON becomes fewer than 8 bytes of a payload.
    static_assert(8 * base::kJsonPieceBytes <= base::limits::payload_bytes_max);
    if (json.size() <= base::kJsonPieceBytes) {
        Encoder encoder;
        const base::Status read = base::read_json(json, {}, encoder);
        if (!read.ok()) return read.within(field);
        if (!encoder.is_too_deep() && encoder.value().kind() == base::JsonKind::object)
            return std::string(encoder.value().encoded());
    }
    const auto limit = [field](std::span<const base::JsonContainer> path) {
        return may_fit_payload(path.back()) ? base::Status() : payload_too_large(field);
    };
    const base::Result<base::JsonValue> tree = base::parse_json(json, {.limit = limit});
    if (tree.ok()) return encode_payload(*tree, field);
    const bool is_syntax = tree.status().reason() == base::Reason::invalid_json;
    return is_syntax ? tree.status().within(field) : tree.status();
}

}  // namespace grape::payload
