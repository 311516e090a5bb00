#include "bindings/python/native/table.h"

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "bindings/python/native/payload.h"
#include "bindings/python/native/points.h"
#include "schema/reply_generated.h"

namespace grape::python {
namespace {

// The values of one key, in binary form.
struct Cells {
    std::vector<uint32_t> rows;
    std::vector<std::string_view> values;
};

template <typename Item>
Ref bytes_of(const std::vector<Item>& items) {
    return Ref(PyBytes_FromStringAndSize(reinterpret_cast<const char*>(items.data()),
                                         static_cast<Py_ssize_t>(items.size() * sizeof(Item))));
}

// Returns the name of a type of Arrow with its buffers, the first of which marks the valid rows.
template <typename... Items>
Ref make_buffers(const char* type, const std::vector<Items>&... buffers) {
    const Ref parts[] = {bytes_of(buffers)...};
    const auto part = [&parts](size_t i) { return Ref(Py_XNewRef(parts[i].get())); };
    const Ref list = make_list(std::size(parts), part);
    return Ref(list ? Py_BuildValue("sO", type, list.get()) : nullptr);
}

// Integers of all widths have one family.
uint8_t family_of(std::string_view value) {
    const uint8_t tag = tag_of(value);
    if (tag == kTrue) return kFalse;
    return tag >= kInteger && tag < kArray ? uint8_t{kInteger} : tag;
}

// Returns kNull unless the values that are not null belong to one family.
uint8_t common_family(const Cells& cells) {
    uint8_t found = kNull;
    for (const std::string_view value : cells.values) {
        const uint8_t family = family_of(value);
        if (family == kNull) continue;
        if (found != kNull && found != family) return kNull;
        found = family;
    }
    return found;
}

Ref make_texts(const Cells& cells, const std::vector<uint8_t>& valid, uint32_t count) {
    std::vector<int32_t> ends(size_t{count} + 1);  // a reply has less than 2 GiB
    std::vector<char> bytes;
    for (size_t i = 0; i < cells.rows.size(); ++i) {
        bytes.insert(bytes.end(), cells.values[i].begin() + 1, cells.values[i].end());
        ends[cells.rows[i] + 1] = static_cast<int32_t>(bytes.size());
    }
    for (size_t i = 1; i < ends.size(); ++i) ends[i] = std::max(ends[i], ends[i - 1]);
    return make_buffers("string", valid, ends, bytes);
}

Ref make_field(const Cells& cells, uint32_t count, bool wants_buffers, PayloadDecoder& decoder) {
    const uint8_t family = wants_buffers ? common_family(cells) : uint8_t{kNull};
    const auto bits = [&](auto is_set) {
        std::vector<uint8_t> out(count / 8 + 1);
        for (size_t i = 0; i < cells.rows.size(); ++i) {
            const uint32_t row = cells.rows[i];
            out[row / 8] |=
                static_cast<uint8_t>(is_set(tag_of(cells.values[i])) ? 1 << row % 8 : 0);
        }
        return out;
    };
    const auto valid = [&bits] { return bits([](uint8_t tag) { return tag != kNull; }); };
    if (family == kText) return make_texts(cells, valid(), count);
    if (family == kFalse)
        return make_buffers("bool", valid(), bits([](uint8_t tag) { return tag == kTrue; }));
    if (family == kInteger || family == kReal) {
        std::vector<int64_t> numbers(count);
        for (size_t i = 0; i < cells.rows.size(); ++i) {
            if (tag_of(cells.values[i]) != kNull) numbers[cells.rows[i]] = bits_of(cells.values[i]);
        }
        return make_buffers(family == kReal ? "double" : "int64", valid(), numbers);
    }
    size_t next = 0;
    return make_list(count, [&](uint32_t row) {
        const bool has_value = next < cells.rows.size() && cells.rows[next] == row;
        return has_value ? decoder.decode(cells.values[next++]) : Ref::borrow(Py_None);
    });
}

Ref make_fields(const fb::Points& points, bool wants_buffers) {
    const auto count = static_cast<uint32_t>(points.count());
    std::map<std::string_view, Cells> fields;
    for (uint32_t row = 0; points.payloads() != nullptr && row < count; ++row) {
        const flatbuffers::String& payload = *points.payloads()->Get(row);
        const Container object({payload.c_str(), payload.size()});
        auto next = fields.begin();  // most payloads have the same keys, which are sorted
        for (size_t i = 0; i < object.size(); ++i, ++next) {
            if (next == fields.end() || next->first != object.key(i))
                next = fields.try_emplace(object.key(i)).first;
            next->second.rows.push_back(row);
            next->second.values.push_back(object.value(i));
        }
    }
    PayloadDecoder decoder;
    auto next = fields.begin();
    return make_list(fields.size(), [&](size_t) {
        const auto& [key, cells] = *next++;
        const Ref rows = bytes_of(cells.rows);
        const Ref values = rows ? make_field(cells, count, wants_buffers, decoder) : Ref();
        const Ref name(
            values ? PyUnicode_FromStringAndSize(key.data(), static_cast<Py_ssize_t>(key.size()))
                   : nullptr);
        return Ref(name ? PyTuple_Pack(3, name.get(), rows.get(), values.get()) : nullptr);
    });
}

Ref make_ids(const fb::Points& points, bool wants_buffers) {
    const auto count = static_cast<uint32_t>(points.count());
    const std::vector<uint8_t> valid(count / 8 + 1, UINT8_MAX);
    const auto* const numbers = points.numbers();
    if (wants_buffers && numbers != nullptr &&
        std::all_of(numbers->begin(), numbers->end(), [](uint64_t id) { return id <= INT64_MAX; }))
        return make_buffers("int64", valid,
                            std::vector<uint64_t>(numbers->begin(), numbers->end()));
    const auto is_number = [](const fb::PointId* id) { return id->kind() == fb::IdKind::NUMBER; };
    if (!wants_buffers || numbers != nullptr ||
        std::any_of(points.ids()->begin(), points.ids()->end(), is_number))
        return make_list(count, [&points](uint32_t i) { return make_id(points, i); });
    std::vector<int32_t> ends = {0};
    std::vector<char> bytes;
    for (const fb::PointId* id : *points.ids()) {
        if (id->kind() == fb::IdKind::UUID) {
            const auto text = uuid_text(*id->uuid());
            bytes.insert(bytes.end(), text.begin(), text.end());
        } else {
            bytes.insert(bytes.end(), id->text()->c_str(),
                         id->text()->c_str() + id->text()->size());
        }
        ends.push_back(static_cast<int32_t>(bytes.size()));
    }
    return make_buffers("string", valid, ends, bytes);
}

// Two bits have the kind of the id, and the others its beginning. Large numbers share a rank.
uint64_t rank_of(const fb::Points& points, uint32_t i) {
    constexpr uint64_t kKind = uint64_t{1} << 62;
    if (points.numbers() != nullptr) return std::min(points.numbers()->Get(i), kKind - 1);
    const fb::PointId& id = *points.ids()->Get(i);
    if (id.kind() == fb::IdKind::NUMBER) return std::min(id.number(), kKind - 1);
    return id.kind() == fb::IdKind::UUID ? kKind | id.uuid()->high() >> 2 : 2 * kKind;
}

Ref read_page(const grape_buffer& buffer, bool wants_buffers) {
    const auto* const page = fb::GetReply(buffer.data)->body_as_ScrollReply();
    if (page == nullptr) return Ref(PyErr_Format(PyExc_TypeError, "the reply is no page"));
    const fb::Points& points = *page->points();
    std::vector<uint64_t> ranks(static_cast<size_t>(points.count()));
    for (uint32_t i = 0; i < ranks.size(); ++i) ranks[i] = rank_of(points, i);
    return make_list(5, [&](int part) {
        if (part == 0) return bytes_of(ranks);
        if (part == 1) return make_ids(points, wants_buffers);
        if (part == 2) return make_fields(points, wants_buffers);
        if (part == 3) return make_vector_columns(points, buffer.data);
        const fb::PointId* const next = page->next_page_offset();
        return next != nullptr ? make_id(*next) : Ref::borrow(Py_None);
    });
}

}  // namespace

Ref read_page_as_lists(const grape_buffer& buffer) {
    return read_page(buffer, false);
}

Ref read_page_as_buffers(const grape_buffer& buffer) {
    return read_page(buffer, true);
}

}  // namespace grape::python
