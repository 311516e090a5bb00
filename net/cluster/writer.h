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

namespace grape::net::cluster {

// The number of members that a struct has in the format 5. Later ones are left out there.
template <typename T>
inline constexpr size_t kSizeInFormat5 = SIZE_MAX;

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
    std::string bytes;
    bool has_format_5 = false;

    template <typename T>
    void put(const T& value) {
        if constexpr (requires { Form<T>::write(*this, value); }) {
            Form<T>::write(*this, value);
        } else if constexpr (std::is_floating_point_v<T>) {
            base::append_le(bytes, std::bit_cast<uint64_t>(static_cast<double>(value)));
        } else if constexpr (std::is_scalar_v<T>) {
            base::append_varint(bytes, static_cast<uint64_t>(value));
        } else {
            const size_t count =
                std::min(count_of(value), has_format_5 ? kSizeInFormat5<T> : SIZE_MAX);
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
};

}  // namespace grape::net::cluster
