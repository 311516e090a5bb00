// Writer: the half of codec.h that makes bytes. Not thread-safe: belongs to one caller.
#pragma once

#include <algorithm>
#include <boost/pfr/core.hpp>
#include <map>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "core/base/bytes.h"
#include "net/cluster/catalogue.h"

namespace grape::net::cluster {

// The number of members, alternatives or values that a type has in the format 0. Specialise this
// when the type grows.
template <typename T>
inline constexpr size_t kSizeInFormat0 = SIZE_MAX;
// The number of members that a struct has up to the format 4. A request also works without the
// later ones, so they are left out there without an error.
template <typename T>
inline constexpr size_t kSizeInFormat4 = SIZE_MAX;

// The same for a struct whose later members change the result, so that it is unreadable with them.
template <typename T>
inline constexpr size_t kReadableInFormat4 = SIZE_MAX;

// Specialise this for classes, with the static functions write(Writer&, const T&) and
// read(Reader&, T&). For enums, it has the constants `first` and `last`.
template <typename T>
struct Form;

template <typename T>
concept HasForm = requires {
    sizeof(Form<T>);
};

// See core/base/macros/large_variant.h.
template <typename T>
concept LargeVariant = std::is_base_of_v<typename T::Alternatives, T>;

class Writer {
  public:
    explicit Writer(uint64_t wanted = kFormat) : format(wanted) {}

    const uint64_t format;
    std::string bytes;
    bool has_dropped = false;    // a member that the format lacks did not have its default
    bool is_unreadable = false;  // the format lacks an alternative or a value that was written

    template <typename T>
    void put(const T& value) {
        if constexpr (requires { Form<T>::write(*this, value); }) {
            Form<T>::write(*this, value);
        } else if constexpr (std::is_floating_point_v<T>) {
            base::append_le(bytes, std::bit_cast<uint64_t>(static_cast<double>(value)));
        } else if constexpr (std::is_scalar_v<T>) {
            if constexpr (std::is_enum_v<T>) check_known<T>(static_cast<size_t>(value));
            base::append_varint(bytes, static_cast<uint64_t>(value));
        } else {
            size_t count = count_of(value);
            is_unreadable |= format <= 4 && count > kReadableInFormat4<T>;
            if (format <= 4) count = std::min(count, kSizeInFormat4<T>);
            if constexpr (kSizeInFormat0<T> != SIZE_MAX) {
                if (format == 0) count = drop_newer(value, count);
            }
            put(count);
            boost::pfr::for_each_field(value, [&](const auto& each, size_t number) {
                if (number < count) this->put(each);
            });
        }
    }
    void put(std::string_view text) {
        put(text.size());
        bytes += text;
    }
    void put(const std::string& text) { put(std::string_view(text)); }
    void put(std::monostate) {}
    template <typename T>
    void put(const std::vector<T>& items) {
        put(items.size());
        for (const T& each : items) put(each);
    }
    template <typename Key, typename Value>
    void put(const std::map<Key, Value>& items) {
        put(items.size());
        for (const auto& [key, value] : items) put_all(key, value);
    }
    template <typename A, typename B>
    void put(const std::pair<A, B>& pair) {
        put_all(pair.first, pair.second);
    }
    template <typename T>
    void put(const std::optional<T>& value) {
        value ? put_all(true, *value) : put(false);
    }
    template <typename T>
    requires(!HasForm<std::shared_ptr<T>>) void put(const std::shared_ptr<T>& value) {
        value ? put_all(true, *value) : put(false);
    }
    template <typename... T>
    void put(const std::variant<T...>& value) {
        put_alternative(value);
    }
    template <LargeVariant T>
    void put(const T& value) {
        put_alternative(value);
    }
    void put_all(const auto&... values) { (put(values), ...); }

  private:
    template <typename Variant>
    void put_alternative(const Variant& value) {
        check_known<Variant>(value.index());
        std::visit([&](const auto& each) { put_all(value.index(), each); }, value);
    }
    // Late members count only up to the last one that is set, so that logs and catalogues
    // without them keep their bytes.
    template <typename T>
    static size_t count_of(const T& value) {
        size_t count = boost::pfr::tuple_size_v<T>;
        if constexpr (requires { T::first_late; }) {
            count = T::first_late;
            boost::pfr::for_each_field(value, [&count](const auto& each, size_t number) {
                if (is_set(each)) count = std::max(count, number + 1);
            });
        }
        return count;
    }
    template <typename T>
    static bool is_set(const T& member) {
        if constexpr (requires { member.empty(); }) return !member.empty();
        if constexpr (requires { static_cast<bool>(member); }) return static_cast<bool>(member);
        return true;
    }
    template <typename T>
    void check_known(size_t position) {
        is_unreadable |= format == 0 && position >= kSizeInFormat0<T>;
    }
    template <typename T>
    size_t drop_newer(const T& value, size_t count) {
        const auto newer_part = [](const T& of) {
            Writer out;
            boost::pfr::for_each_field(of, [&out](const auto& each, size_t number) {
                if (number >= kSizeInFormat0<T>) out.put(each);
            });
            return std::move(out.bytes);
        };
        has_dropped |= newer_part(value) != newer_part(T{});
        return std::min(count, kSizeInFormat0<T>);
    }
};

}  // namespace grape::net::cluster
