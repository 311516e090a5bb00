// parse_json(): builds a tree of JsonValue from the values that read_json() finds.
#include <algorithm>
#include <array>
#include <unordered_map>

#include "core/base/json.h"
#include "core/base/json_reader.h"

namespace grape::base {
namespace {

// With fewer members, a linear search is faster than a hash table.
constexpr size_t kFewMembers = 16;

using Members = std::vector<JsonValue::Member>;

// If a key appears twice, its last value takes the place of the first.
void merge_equal_keys(Members& members) {
    std::unordered_map<std::string_view, size_t> places;
    size_t kept = 0;
    for (JsonValue::Member& member : members) {
        size_t place = 0;
        if (members.size() <= kFewMembers) {
            while (place < kept && members[place].first != member.first) ++place;
        } else {
            const auto found = places.find(member.first);
            place = found == places.end() ? kept : found->second;
        }
        if (place < kept) {
            members[place].second = std::move(member.second);
            continue;
        }
        if (&member != &members[kept]) members[kept] = std::move(member);
        if (members.size() > kFewMembers) places.emplace(members[kept].first, kept);
        ++kept;
    }
    members.resize(kept);
}

// Appends each value to the innermost open container.
class Builder {
  public:
    void null() { add(JsonValue()); }
    void boolean(bool value) { add(JsonValue::of(value)); }
    void integer(int64_t value) { add(JsonValue::of_integer(value)); }
    void unsigned_integer(uint64_t value) { add(JsonValue::of_unsigned(value)); }
    void real(double value) { add(JsonValue::of_real(value)); }
    void string(std::string_view text) { add(JsonValue::of_string(std::string(text))); }
    void name(std::string_view text) { top_.members->emplace_back(text, JsonValue()); }

    void open(JsonKind kind, size_t children) {
        const bool is_object = kind == JsonKind::object;
        JsonValue& container = add(is_object ? JsonValue::make_object() : JsonValue::make_array());
        outer_[depth_++] = top_;
        top_ = is_object ? Open{nullptr, &container.members()} : Open{&container.items(), nullptr};
        is_object ? top_.members->reserve(children) : top_.items->reserve(children);
    }
    void close(JsonKind kind) {
        if (kind == JsonKind::object) {
            merge_equal_keys(*top_.members);
        } else {
            // An array that spans several pieces has grown in steps.
            top_.items->shrink_to_fit();
        }
        top_ = outer_[--depth_];
    }

    JsonValue take() { return std::move(root_); }

  private:
    // Both are null outside the root.
    struct Open {
        std::vector<JsonValue>* items;
        Members* members;
    };

    JsonValue& add(JsonValue&& value) {
        if (top_.items != nullptr) return top_.items->emplace_back(std::move(value));
        return (top_.members != nullptr ? top_.members->back().second : root_) = std::move(value);
    }

    JsonValue root_;
    Open top_{};
    std::array<Open, limits::json_depth_max> outer_;
    size_t depth_ = 0;
};

}  // namespace

Result<JsonValue> parse_json(std::string_view text, const JsonOptions& options) {
    Builder builder;
    GRAPE_TRY(read_json(text, options, builder));
    return builder.take();
}

Result<JsonValue> parse_json(std::string_view text) {
    return parse_json(text, {});
}

}  // namespace grape::base
