// Variants whose special members are defined in one source. Those of a std::variant are compiled
// again, for all its alternatives, in each unit that copies, moves or destroys one.
//
//   struct Shape : std::variant<Circle, Square> { GRAPE_DECLARE_VARIANT(Shape); };  // in a header
//   GRAPE_DEFINE_VARIANT(Shape);                                                    // in a source
//
// std::visit() and std::get() accept such a struct, and its type `Alternatives` is the variant.
#pragma once

#include <type_traits>
#include <variant>

// NOLINTBEGIN(bugprone-macro-parentheses): the argument is a type
#define GRAPE_DECLARE_VARIANT(Name)         \
    using Alternatives = variant;           \
    using variant::variant;                 \
    Name();                                 \
    Name(const Name& other);                \
    Name(Name&& other) noexcept;            \
    Name& operator=(const Name& other);     \
    Name& operator=(Name&& other) noexcept; \
    ~Name()

#define GRAPE_DEFINE_VARIANT(Name)                    \
    Name::Name() = default;                           \
    Name::Name(const Name&) = default;                \
    Name::Name(Name&&) noexcept = default;            \
    Name& Name::operator=(const Name& other) {        \
        return *this = Name(other);                   \
    }                                                 \
    Name& Name::operator=(Name&&) noexcept = default; \
    Name::~Name() = default;                          \
    static_assert(std::is_nothrow_move_assignable_v<Name::Alternatives>)
// NOLINTEND(bugprone-macro-parentheses)
