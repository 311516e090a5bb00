// Extracts what a payload index stores for a row: the keys of its values (field_key.h) and facts.
//
// Invariants: only this code decides which JSON values an index stores:
//
//   keyword   strings, except UUIDs in mixed case (uuid_spellings.h)
//   integer   whole numbers that fit int64_t or uint64_t, such as 1 and 1.0
//   floating  numbers
//   boolean   true and false
//   datetime  strings that base::parse_datetime_us() accepts
//   uuid      strings that payload::parse_uuid() accepts
//   geo       objects {"lon", "lat"}
//   text      the tokens of strings; all strings of a row form one document, as in Qdrant
//
// The elements of an array are separate values, but nested arrays are not expanded. Null is not a
// value. Anything else sets FieldFacts::has_other, and filters then test the payload.
//
// Not synchronised: plain values and pure functions.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "core/index/field/field_kind.h"
#include "core/payload/payload.h"

namespace grape::index::field {

// The keys of one row; the caller owns the memory. They are sorted and unique, except for text:
// tokens are in text order, with repetitions.
class KeyList {
  public:
    KeyList() = default;
    // `width` is the size of each key. If it is 0, `ends` contains the end offset of each key.
    KeyList(size_t width, size_t count, const uint32_t* ends, const char* bytes)
        : width_(width), count_(count), ends_(ends), bytes_(bytes) {}

    size_t size() const { return count_; }
    bool empty() const { return count_ == 0; }
    std::string_view operator[](size_t i) const {
        if (width_ != 0) return {bytes_ + i * width_, width_};
        const uint32_t begin = i == 0 ? 0 : ends_[i - 1];
        return {bytes_ + begin, ends_[i] - begin};
    }

  private:
    size_t width_ = 0, count_ = 0;
    const uint32_t* ends_ = nullptr;
    const char* bytes_ = nullptr;
};

// Like KeyList, but owns its memory. clear() keeps the memory for the next row.
class FieldValues {
  public:
    FieldFacts facts;

    void clear();
    void add(std::string_view key);
    void sort_unique();
    size_t size() const { return ends_.size(); }
    std::string_view operator[](size_t i) const { return keys()[i]; }
    KeyList keys() const { return {0, ends_.size(), ends_.data(), bytes_.data()}; }

  private:
    std::string bytes_;
    std::vector<uint32_t> ends_;
    // Temporary memory of sort_unique(), kept for reuse.
    std::string sorted_bytes_;
    std::vector<uint32_t> order_, sorted_ends_;
};

// Replaces the contents of `out`.
void extract_field(payload::PayloadView payload, const payload::JsonPath& path,
                   const FieldType& type, FieldValues& out);

}  // namespace grape::index::field
