#include "bindings/python/native/table.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <vector>

#include "bindings/python/native/payload.h"
#include "bindings/python/native/points.h"
#include "schema/reply_generated.h"

namespace grape::python {
namespace {

// The values of one key, in binary form.
class Cells {
  public:
    explicit Cells(const fb::ReplyField& field)
        : rows(field.points()->data(), field.points()->size()),
          bytes(reinterpret_cast<const char*>(field.values()->data()), field.values()->size()),
          ends_(field.ends()->data()) {}

    std::string_view operator[](size_t i) const {
        const uint32_t begin = i == 0 ? 0 : ends_[i - 1];
        return {bytes.data() + begin, ends_[i] - begin};
    }

    const std::span<const uint32_t> rows;
    const std::string_view bytes;

  private:
    const uint32_t* ends_;
};

template <typename Items>
Ref bytes_of(const Items& items) {
    return Ref(PyBytes_FromStringAndSize(reinterpret_cast<const char*>(items.data()),
                                         static_cast<Py_ssize_t>(std::span(items).size_bytes())));
}

// A Python bytes object that is filled in place. `object` is empty if an exception was raised.
struct TextBuffer {
    explicit TextBuffer(size_t size)
        : object(PyBytes_FromStringAndSize(nullptr, static_cast<Py_ssize_t>(size))) {}
    const Ref object;
};

Ref bytes_of(const TextBuffer& buffer) {
    return Ref::borrow(buffer.object.get());
}

// Returns the name of a type of Arrow with its buffers, the first of which marks the valid rows.
Ref make_buffers(const char* type, const auto&... buffers) {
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
    for (size_t i = 0; i < cells.rows.size(); ++i) {
        const uint8_t family = family_of(cells[i]);
        if (family == kNull) continue;
        if (found != kNull && found != family) return kNull;
        found = family;
    }
    return found;
}

Ref make_texts(const Cells& cells, const std::vector<uint8_t>& valid, uint32_t count) {
    std::vector<int32_t> ends(size_t{count} + 1);                    // a reply has less than 2 GiB
    const TextBuffer bytes(cells.bytes.size() - cells.rows.size());  // without the tags
    if (!bytes.object) return {};
    char *const first = PyBytes_AsString(bytes.object.get()), *next = first;
    for (size_t i = 0; i < cells.rows.size(); ++i) {
        next = std::ranges::copy(cells[i].substr(1), next).out;
        ends[cells.rows[i] + 1] = static_cast<int32_t>(next - first);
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
            out[row / 8] |= static_cast<uint8_t>(is_set(tag_of(cells[i])) ? 1 << row % 8 : 0);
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
            if (tag_of(cells[i]) != kNull) numbers[cells.rows[i]] = bits_of(cells[i]);
        }
        return make_buffers(family == kReal ? "double" : "int64", valid(), numbers);
    }
    size_t next = 0;
    return make_list(count, [&](uint32_t row) {
        const bool has_value = next < cells.rows.size() && cells.rows[next] == row;
        return has_value ? decoder.decode(cells[next++]) : Ref::borrow(Py_None);
    });
}

Ref make_fields(const fb::Points& points, bool wants_buffers) {
    const auto count = static_cast<uint32_t>(points.count());
    PayloadDecoder decoder;
    return make_list(points.fields() == nullptr ? 0 : points.fields()->size(), [&](uint32_t i) {
        const fb::ReplyField& field = *points.fields()->Get(i);
        const Cells cells(field);
        const Ref rows = bytes_of(cells.rows);
        const Ref values = rows ? make_field(cells, count, wants_buffers, decoder) : Ref();
        const Ref name(
            values ? PyUnicode_FromStringAndSize(field.name()->c_str(), field.name()->size())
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
    if (wants_buffers && points.uuids() != nullptr) {
        std::vector<int32_t> ends(size_t{count} + 1);
        const TextBuffer texts(count * sizeof(uuid_text({})));
        if (!texts.object) return {};
        char* next = PyBytes_AsString(texts.object.get());
        for (uint32_t i = 0; i < count; ++i) {
            const auto text = uuid_text(*points.uuids()->Get(i));
            next = std::ranges::copy(text, next).out;
            ends[i + 1] = ends[i] + static_cast<int32_t>(text.size());
        }
        return make_buffers("string", valid, ends, texts);
    }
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
    if (points.uuids() != nullptr) return kKind | points.uuids()->Get(i)->high() >> 2;
    const fb::PointId& id = *points.ids()->Get(i);
    if (id.kind() == fb::IdKind::NUMBER) return std::min(id.number(), kKind - 1);
    return id.uuid() != nullptr ? kKind | id.uuid()->high() >> 2 : 2 * kKind;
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

// Holds an argument of the format "y*" or "w*".
template <typename Item>
struct Argument {
    Py_buffer view = {};

    ~Argument() { PyBuffer_Release(&view); }
    std::span<Item> items() const {
        return {static_cast<Item*>(view.buf), static_cast<size_t>(view.len) / sizeof(Item)};
    }
};

// The two buffers of an array of Arrow's strings.
struct Texts {
    Argument<uint32_t> ends;
    Argument<char> bytes;
};

// Unlike Arrow's take(), it fetches the texts ahead of their use, which is most of the work.
// Returns false if anything is out of range.
bool take_in_order(const Texts& from, std::span<const size_t> order, const Texts& to) {
    constexpr size_t kAhead = 16;
    const std::span<const uint32_t> ends = from.ends.items();
    const std::span<uint32_t> new_ends = to.ends.items();
    const std::span<char> bytes = from.bytes.items(), out = to.bytes.items();
    if (ends.empty() || new_ends.size() <= order.size() ||
        std::ranges::any_of(order, [&](size_t at) { return at >= ends.size() - 1; })) {
        return false;
    }
    new_ends[0] = 0;
    for (size_t i = 0; i < order.size(); ++i) {
        if (i + 2 * kAhead < order.size()) {
            __builtin_prefetch(&ends[order[i + 2 * kAhead]]);
            for (const uint32_t end : ends.subspan(order[i + kAhead], 2))
                __builtin_prefetch(bytes.data() + std::min<size_t>(end, bytes.size()));
        }
        const uint32_t begin = ends[order[i]], end = ends[order[i] + 1];
        if (begin > end || end > bytes.size() || end - begin > out.size() - new_ends[i])
            return false;
        std::copy_n(bytes.data() + begin, end - begin, out.data() + new_ends[i]);
        new_ends[i + 1] = new_ends[i] + (end - begin);
    }
    return true;
}

}  // namespace

PyObject* take_texts(PyObject*, PyObject* arguments) {
    Texts from, to;
    Argument<const size_t> order;
    if (!PyArg_ParseTuple(arguments, "y*y*y*w*w*", &from.ends.view, &from.bytes.view, &order.view,
                          &to.ends.view, &to.bytes.view))
        return nullptr;
    if (take_in_order(from, order.items(), to)) Py_RETURN_NONE;
    return PyErr_Format(PyExc_ValueError, "a text is out of range");
}

Ref read_page_as_lists(const grape_buffer& buffer) {
    return read_page(buffer, false);
}

Ref read_page_as_buffers(const grape_buffer& buffer) {
    return read_page(buffer, true);
}

}  // namespace grape::python
