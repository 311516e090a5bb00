// Converts structs to bytes and back, for the catalogue, the log, and the requests and replies that
// nodes exchange (docs/formats/cluster.md). A struct is the number of its members, followed by the
// members in their order. Missing members at the end keep their defaults. So members and
// alternatives of variants may be added only at the end, and never removed.
//
// Not thread-safe: each Writer and Reader belongs to one caller.
#pragma once

#include <boost/pfr/core.hpp>
#include <map>
#include <memory>
#include <optional>
#include <variant>
#include <vector>

#include "core/base/bytes.h"
#include "core/base/result.h"
#include "net/cluster/writer.h"

namespace grape::net::cluster {

class Reader {
  public:
    explicit Reader(std::string_view data) : bytes(data) {}

    base::ByteReader bytes;

    template <typename T>
    T take() {
        T value = {};
        get(value);
        return value;
    }
    std::string_view take_text() { return bytes.bytes(bytes.varint()); }

    template <typename T>
    void get(T& value) {
        if (++depth_ > kDepthMax) bytes.fail();
        if (bytes.ok()) get_plain(value);
        --depth_;
    }
    void get(std::string& text) { text = take_text(); }
    void get(std::monostate&) {}
    template <typename T>
    void get(std::vector<T>& items) {
        items.clear();
        for (uint64_t left = bytes.varint(); left != 0 && bytes.ok(); --left)
            get(items.emplace_back());
    }
    template <typename Key, typename Value>
    void get(std::map<Key, Value>& items) {
        for (uint64_t left = bytes.varint(); left != 0 && bytes.ok(); --left)
            get(items[take<Key>()]);
    }
    template <typename A, typename B>
    void get(std::pair<A, B>& pair) {
        get(pair.first);
        get(pair.second);
    }
    template <typename T>
    void get(std::optional<T>& value) {
        value = take<bool>() ? std::optional(take<T>()) : std::nullopt;
    }
    template <typename T>
    requires(!HasForm<std::shared_ptr<T>>) void get(std::shared_ptr<T>& value) {
        value = take<bool>() ? std::make_shared<T>(take<std::remove_const_t<T>>()) : nullptr;
    }
    template <typename... T>
    void get(std::variant<T...>& value) {
        uint64_t left = bytes.varint();
        if (!((left-- == 0 && (get(value.template emplace<T>(T{})), true)) || ...)) bytes.fail();
    }
    template <LargeVariant T>
    void get(T& value) {
        get(static_cast<typename T::Alternatives&>(value));
    }

  private:
    static constexpr size_t kDepthMax = 512;  // more than any valid request has

    template <typename T>
    void get_plain(T& value) {
        if constexpr (std::is_enum_v<T>) {
            value = static_cast<T>(take<std::underlying_type_t<T>>());
            if (value < Form<T>::first || value > Form<T>::last) bytes.fail();
        } else if constexpr (requires { Form<T>::read(*this, value); }) {
            Form<T>::read(*this, value);
        } else if constexpr (std::is_floating_point_v<T>) {
            value = static_cast<T>(std::bit_cast<double>(bytes.le<uint64_t>()));
        } else if constexpr (std::is_scalar_v<T>) {
            const uint64_t number = bytes.varint();
            value = static_cast<T>(number);
            if (static_cast<uint64_t>(value) != number) bytes.fail();
        } else {
            const uint64_t count = bytes.varint();
            if (count > boost::pfr::tuple_size_v<T>) return bytes.fail();
            boost::pfr::for_each_field(value, [&](auto& each, size_t number) {
                if (number < count) get(each);
            });
        }
    }

    size_t depth_ = 0;
};

template <>
struct Form<base::Status> {
    static void write(Writer& out, const base::Status& status);
    static void read(Reader& in, base::Status& status);
};

template <typename T>
std::string encode(const T& value) {
    Writer out;
    out.put(value);
    return std::move(out.bytes);
}

template <typename T>
base::Result<T> decode(std::string_view bytes) {
    Reader in(bytes);
    T value = in.take<T>();
    if (in.bytes.done()) return value;
    return base::Status::make_corrupt("cluster: a record is damaged, or from a newer version");
}

}  // namespace grape::net::cluster
