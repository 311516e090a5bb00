// Status: the result of an operation: a code from a fixed list, a message for people, and for
// programs a reason with its arguments and the field of the request. No code reads the message.
//
// Invariants: the values of codes and details never change, because the C ABI uses the same values
// (tests compare these lists with grape.h). 0 is success, and negative values are errors.
// Most functions return one, so success must cost almost nothing. Copying never allocates.
// Not thread-safe: an ordinary value type.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "core/base/cat.h"
#include "core/base/macros/status_map.h"

namespace grape::base {

enum class Code : int32_t {
#define GRAPE_STATUS_ENUM(name, value, text, retry) name = value,
    GRAPE_STATUS_MAP(GRAPE_STATUS_ENUM)
#undef GRAPE_STATUS_ENUM
};

// What `not_found` or `exists` refers to, for callers that handle the cases differently.
enum class Detail : uint8_t {
    none,
    database,
    collection,  // also an alias
    vector,
    point,
    transaction,
    savepoint,
    request
};

// Why a call failed, with the arguments of the error. Callers see the names, and nodes of a cluster
// exchange the values, so neither changes.
enum class Reason : uint8_t {
    none,
    invalid_json,
    required,
    unknown_member,
    wrong_type,
    too_small,        // value, minimum, and the maximum if there is one
    too_large,        // value, maximum
    no_collection,    // name
    no_point,         // id
    no_vector,        // name
    wrong_dimension,  // expected, given; none if a model has computed the vector
    empty_vector,
    uneven_vectors,  // the dimension that differs
    uneven_sparse,
    duplicate_index,
    duplicate_vector,  // name
    query_required,
    examples_required,
    check_required,
    invalid_ring,
    invalid_slice,
    invalid_expression,
    filter_without_value,
    filter_matches_all,
    rate_limit,    // tokens; if waiting helps, the tokens left and the seconds to wait
    strict_limit,  // setting, subject, value, maximum
    strict_quota,  // maximum
    strict_index,  // key, and the kind of its index if it has one
    strict_graph,  // vector
    strict_exact,
    strict_tenant,
    key_required,
    not_writable,
    no_space,
    no_descriptors,
    archive_required
};
inline constexpr Reason kLastReason = Reason::archive_required;
// Returns "" for Reason::none and unknown values. The text ends with a zero byte.
std::string_view reason_name(Reason reason);

// The small facts about an error, which travel with its code and message.
struct Cause {
    Detail detail = Detail::none;
    Reason reason = Reason::none;
    uint16_t field_bytes = 0;  // the message begins with a field of this size
};
// Converts the beginning of a message, such as "searches[1]: limit", to "searches[1].limit".
// Returns the number of bytes in `out`, which is at most that of `place`.
size_t copy_field(std::string_view place, char* out);

// A message while it is put together. The field is what stands before the first fixed text with a
// colon, unless that is a phrase. Names from requests never end a field.
struct Sentence {
    std::string text;
    size_t field_bytes = std::string::npos;  // until it is known; 0: there is none

    void add(const char* fixed);
    void add(const Sentence& first);
    template <typename Part>
    void add(const Part& part) {
        cat_append(text, part);
    }
};

// Returns the text of a code, such as "not found", or "unknown status" for an unknown value.
std::string_view code_text(int32_t code);
// Returns the name of a code in the C ABI, such as "GRAPE_E_NOT_FOUND" or "GRAPE_OK".
std::string_view code_name(int32_t code);

class [[nodiscard]] Status {
  public:
    Status() = default;
    // Without memory to keep the message, it becomes "out of memory".
    [[gnu::cold]] Status(Code code, std::string message) noexcept;
    [[gnu::cold]] Status(Code code, Sentence&& sentence) noexcept;

    bool ok() const { return code_ == Code::ok; }
    Code code() const { return code_; }
    Cause cause() const { return cause_; }
    Detail detail() const { return cause_.detail; }
    Reason reason() const { return cause_.reason; }
    // Whether disk space or descriptors were lacking, which damages nothing and can pass.
    bool is_shortage() const {
        return reason() == Reason::no_space || reason() == Reason::no_descriptors;
    }
    // Where the error is in the request, such as "points[3].id", or "".
    std::string field() const;
    const std::vector<std::string>& arguments() const;
    const std::string& message() const;
    // Returns the name and the message: "GRAPE_E_IO: append: No space left on device".
    std::string to_string() const;
    // Returns the same error with "context: " before the message, and without a field.
    Status with_context(std::string_view context) const;
    // The same for a part of a request, which becomes the beginning of the field.
    Status within(std::string_view field) const;
    Status with_detail(Detail detail) &&;
    Status with_cause(Cause cause, std::vector<std::string> arguments = {}) &&;
    template <typename... Arguments>
    [[gnu::cold]] Status because(Reason reason, const Arguments&... arguments) && {
        return std::move(*this).with_cause({cause_.detail, reason, cause_.field_bytes},
                                           {cat(arguments)...});
    }

    // Defines make_not_found(), make_io() and so on, one for each code. The message is the
    // concatenation of the arguments.
#define GRAPE_STATUS_MAKER(name, value, text, retry)                 \
    template <typename... Parts>                                     \
    [[gnu::cold]] static Status make_##name(const Parts&... parts) { \
        Sentence sentence;                                           \
        (sentence.add(parts), ...);                                  \
        return Status(Code::name, std::move(sentence));              \
    }
    GRAPE_STATUS_MAP(GRAPE_STATUS_MAKER)
#undef GRAPE_STATUS_MAKER

  private:
    struct Texts;
    // A counted reference. Unlike std::shared_ptr, it adds only a test and a call to each of the
    // thousands of places that pass a Status on.
    struct SharedTexts {
        const Texts* texts = nullptr;  // null: empty

        SharedTexts() = default;
        SharedTexts(const SharedTexts& other) noexcept;
        SharedTexts(SharedTexts&& other) noexcept : texts(other.texts) { other.texts = nullptr; }
        SharedTexts& operator=(SharedTexts other) noexcept {
            std::swap(texts, other.texts);
            return *this;
        }
        ~SharedTexts() {
            if (texts != nullptr) release(texts);
        }
    };
    static void release(const Texts* texts) noexcept;

    Code code_ = Code::ok;
    Cause cause_;
    SharedTexts shared_;
};

}  // namespace grape::base
