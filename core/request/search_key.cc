#include "core/request/search_key.h"

#include <algorithm>

namespace grape::request {

struct AnyMember {
    template <typename T>
    operator T() const;  // NOLINT(google-explicit-constructor): only counts members
};

namespace {

template <typename Struct, typename... Members>
constexpr size_t count_members() {
    if constexpr (requires { Struct{Members{}..., AnyMember{}}; }) {
        return count_members<Struct, Members..., AnyMember>();
    } else {
        return sizeof...(Members);
    }
}

// Visits all members of all structs without naming them, so that a new member cannot be forgotten.
class KeyWriter {
  public:
    std::string bytes;
    bool is_repeatable = true;

    void add(RandomSample) { is_repeatable = false; }
    void add(const LookupFrom&) { is_repeatable = false; }
    void add(const Document&) { is_repeatable = false; }
    void add(std::monostate) {}
    void add(const std::string& text) { add_bytes(text.data(), text.size()); }
    void add(const payload::JsonPath& path) { add(path.to_string()); }
    void add(const payload::PointId& id) { add_all(id.kind(), id.to_string()); }
    void add(const VectorData& data) {
        add_all(data.type, data.vectors, data.model);
        add_bytes(data.data,
                  size_t{data.dim} * std::max(data.vectors, 1U) * vector::element_bytes(data.type));
    }
    template <typename Item>
    void add(const std::vector<Item>& items) {
        add(items.size());
        for (const Item& each : items) add(each);
    }
    template <typename Value>
    void add(const std::optional<Value>& value) {
        value ? add_all(true, *value) : add(false);
    }
    template <typename Value>
    void add(const std::shared_ptr<const Value>& value) {
        value ? add_all(true, *value) : add(false);
    }
    template <typename... Kinds>
    void add(const std::variant<Kinds...>& value) {
        std::visit([&](const auto& each) { add_all(static_cast<uint8_t>(value.index()), each); },
                   value);
    }
    void add(const Query& value) { add(static_cast<const Query::Alternatives&>(value)); }
    void add(const query::Condition& value) {
        add(static_cast<const query::Condition::Alternatives&>(value));
    }
    template <typename Value>
    void add(const Value& value) {
        if constexpr (std::is_arithmetic_v<Value> || std::is_enum_v<Value>) {
            bytes.append(reinterpret_cast<const char*>(&value), sizeof(value));
        } else {
            add_members<count_members<Value>()>(value);
        }
    }

  private:
    void add_all(const auto&... values) { (add(values), ...); }
    void add_bytes(const void* data, size_t size) {
        add(size);
        bytes.append(static_cast<const char*>(data), size);
    }
    template <size_t kCount>
    void add_members(const auto& value) {
        if constexpr (kCount == 1) {
            const auto& [a] = value;
            add_all(a);
        } else if constexpr (kCount == 2) {
            const auto& [a, b] = value;
            add_all(a, b);
        } else if constexpr (kCount == 3) {
            const auto& [a, b, c] = value;
            add_all(a, b, c);
        } else if constexpr (kCount == 4) {
            const auto& [a, b, c, d] = value;
            add_all(a, b, c, d);
        } else if constexpr (kCount == 5) {
            const auto& [a, b, c, d, e] = value;
            add_all(a, b, c, d, e);
        } else if constexpr (kCount == 6) {
            const auto& [a, b, c, d, e, f] = value;
            add_all(a, b, c, d, e, f);
        } else if constexpr (kCount == 7) {
            const auto& [a, b, c, d, e, f, g] = value;
            add_all(a, b, c, d, e, f, g);
        } else if constexpr (kCount == 9) {
            const auto& [a, b, c, d, e, f, g, h, i] = value;
            add_all(a, b, c, d, e, f, g, h, i);
        } else {
            const auto& [a, b, c, d, e, f, g, h, i, j, k, l, m] = value;
            add_all(a, b, c, d, e, f, g, h, i, j, k, l, m);
        }
    }
};

}  // namespace

std::optional<std::string> search_key(const QueryPoints& search) {
    KeyWriter writer;
    writer.add(search);
    return writer.is_repeatable ? std::optional(std::move(writer.bytes)) : std::nullopt;
}

}  // namespace grape::request
