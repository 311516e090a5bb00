#include "bindings/python/native/points.h"

#include <algorithm>
#include <string>

#include "bindings/python/native/payload.h"
#include "schema/reply_generated.h"

namespace grape::python {
namespace {

// Objects of the package, which live as long as the interpreter.
struct Package {
    PyObject *point, *hit, *ordered_point, *points;
    PyObject *id, *version, *payload, *vectors, *score, *order_value;  // descriptors of slots
    descrsetfunc set_slot;
};

// Returns null if an exception was raised.
const Package* find_package() {
    static Package package;
    if (package.set_slot != nullptr) return &package;
    const auto get = [](PyObject* owner, const char* name) {
        return PyErr_Occurred() != nullptr ? nullptr : PyObject_GetAttrString(owner, name);
    };
    const Ref module(PyImport_ImportModule("grapedb._replies"));
    PyObject *const hit = get(module.get(), "Hit"), *const ordered =
                                                        get(module.get(), "OrderedPoint");
    const Package found = {
        get(module.get(), "Point"),
        hit,
        ordered,
        get(module.get(), "Points"),
        get(hit, "id"),
        get(hit, "version"),
        get(hit, "payload"),
        get(hit, "vectors"),
        get(hit, "score"),
        get(ordered, "order_value"),
        reinterpret_cast<descrsetfunc>(PyType_GetSlot(&PyMemberDescr_Type, Py_tp_descr_set))};
    if (PyErr_Occurred() != nullptr) return nullptr;
    package = found;
    return &package;
}

// Returns the elements of a FlatBuffers vector, or an empty list if it is missing.
template <typename Vector, typename Make>
Ref convert(const Vector* values, const Make& make) {
    if (values == nullptr) return Ref(PyList_New(0));
    return make_list(values->size(), [&](auto i) { return Ref(make(values->Get(i))); });
}

Ref make_text(const flatbuffers::String& text) {
    return Ref(PyUnicode_FromStringAndSize(text.c_str(), static_cast<Py_ssize_t>(text.size())));
}

// Returns a list of the payloads, or None if the reply has none.
Ref make_payloads(const fb::Points& points) {
    if (points.payloads() == nullptr) return Ref::borrow(Py_None);
    PayloadDecoder decoder;
    return convert(points.payloads(), [&decoder](const flatbuffers::String* each) {
        return decoder.decode({each->c_str(), each->size()});
    });
}

// Returns None if the reply does not contain the vector.
template <typename Vector, typename Make>
Ref convert_optional(const Vector* values, const Make& make) {
    return values == nullptr ? Ref::borrow(Py_None) : convert(values, make);
}

// Returns where the elements of a FlatBuffers vector begin in the reply.
template <typename Vector>
Py_ssize_t offset_of(const Vector& values, const char* reply) {
    return reinterpret_cast<const char*>(values.Data()) - reply;
}

Ref make_vector_column(const fb::ReplyVectorColumn& column, const char* reply) {
    const auto* indices = column.indices();
    Ref points = convert_optional(column.points(), PyLong_FromUnsignedLong);
    Ref counts = convert_optional(column.counts(), PyLong_FromUnsignedLong);
    Ref indices_offset(indices == nullptr ? Py_NewRef(Py_None)
                                          : PyLong_FromSsize_t(offset_of(*indices, reply)));
    if (!points || !counts || !indices_offset) return {};
    return Ref(Py_BuildValue(
        "s#NInnNN", column.name()->c_str(), static_cast<Py_ssize_t>(column.name()->size()),
        points.release(), column.dim(),
        static_cast<Py_ssize_t>(column.data()->size() / sizeof(float)),
        offset_of(*column.data(), reply), counts.release(), indices_offset.release()));
}

// The values of groups and orders are strings and numbers.
Ref make_value(const fb::Scalar& value) {
    if (value.kind() == fb::ScalarKind::TEXT) return make_text(*value.text());
    if (value.kind() == fb::ScalarKind::REAL) return Ref(PyFloat_FromDouble(value.real()));
    if (value.kind() == fb::ScalarKind::INTEGER) return Ref(PyLong_FromLongLong(value.integer()));
    return Ref(PyLong_FromUnsignedLongLong(value.unsigned_integer()));
}

Ref make_order_value(const fb::Points& points, uint32_t i) {
    if (points.order_values() != nullptr) return make_value(*points.order_values()->Get(i));
    if (points.order_integers() != nullptr)
        return Ref(PyLong_FromLongLong(points.order_integers()->Get(i)));
    return Ref(PyFloat_FromDouble(points.order_reals()->Get(i)));
}

// Fills the slots of a dataclass directly: its __init__() would take five times as long.
Ref make_point(const fb::Points& points, uint32_t i, PyObject* payloads, const Package& package) {
    const bool is_hit = points.scores() != nullptr;
    const bool is_ordered = points.order_integers() != nullptr || points.order_reals() != nullptr;
    PyObject* const type = is_hit       ? package.hit
                           : is_ordered ? package.ordered_point
                                        : package.point;
    Ref point(PyType_GenericAlloc(reinterpret_cast<PyTypeObject*>(type), 0));
    const auto set = [&](PyObject* slot, const Ref& value) {
        return value && package.set_slot(slot, point.get(), value.get()) == 0;
    };
    const bool is_filled =
        point && set(package.id, make_id(points, i)) &&
        set(package.version, Ref(PyLong_FromUnsignedLongLong(points.versions()->Get(i)))) &&
        set(package.payload,
            payloads == Py_None ? Ref(PyDict_New()) : Ref::borrow(PyList_GetItem(payloads, i))) &&
        set(package.vectors, Ref(PyDict_New())) &&
        (!is_hit || set(package.score, Ref(PyFloat_FromDouble(points.scores()->Get(i))))) &&
        (!is_ordered || is_hit || set(package.order_value, make_order_value(points, i)));
    return is_filled ? std::move(point) : Ref();
}

Ref make_points(const fb::Points& points) {
    const Package* const package = find_package();
    const Ref payloads = package == nullptr ? Ref() : make_payloads(points);
    Ref list(payloads ? PyType_GenericAlloc(reinterpret_cast<PyTypeObject*>(package->points), 0)
                      : nullptr);
    if (!list) return {};
    for (uint32_t i = 0; i < points.count(); i++) {
        const Ref point = make_point(points, i, payloads.get(), *package);
        if (!point || PyList_Append(list.get(), point.get()) != 0) return {};
    }
    return list;
}

Ref make_columns(const fb::Points& points, const char* reply) {
    const Ref list = make_points(points);
    if (!list) return {};
    const Ref vectors = make_vector_columns(points, reply);
    return Ref(vectors ? PyTuple_Pack(2, list.get(), vectors.get()) : nullptr);
}

// Returns a list with the columns of `points`.
Ref make_single(const fb::Points* points, const char* reply) {
    return make_list(1, [&](int) { return make_columns(*points, reply); });
}

Ref make_lists(const fb::Reply& reply, const char* data) {
    switch (reply.body_type()) {
        case fb::ReplyBody::PointsReply:
            return make_single(reply.body_as_PointsReply()->points(), data);
        case fb::ReplyBody::ScrollReply:
            return make_single(reply.body_as_ScrollReply()->points(), data);
        case fb::ReplyBody::QueryReply:
            return make_single(reply.body_as_QueryReply()->points(), data);
        case fb::ReplyBody::QueryBatchReply:
            return convert(reply.body_as_QueryBatchReply()->results(),
                           [&](const fb::QueryReply* result) {
                               return make_columns(*result->points(), data).release();
                           });
        default:
            PyErr_SetString(PyExc_TypeError, "the reply contains no points");
            return {};
    }
}

Ref make_group(const fb::Group& group, const char* reply) {
    Ref value = make_value(*group.value());
    Ref points = make_columns(*group.points(), reply);
    Ref lookup =
        group.lookup() == nullptr ? Ref::borrow(Py_None) : make_columns(*group.lookup(), reply);
    if (!value || !points || !lookup) return {};
    return Ref(Py_BuildValue("NNN", value.release(), points.release(), lookup.release()));
}

}  // namespace

std::array<char, 36> uuid_text(const fb::Uuid& uuid) {
    constexpr uint8_t kPlaces[] = {0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34};
    static constexpr auto kDigits = [] {
        std::array<std::array<char, 2>, 256> pairs = {};
        for (size_t i = 0; i < pairs.size(); ++i)
            pairs[i] = {"0123456789abcdef"[i / 16], "0123456789abcdef"[i % 16]};
        return pairs;
    }();
    std::array<char, 36> text;
    text.fill('-');
    for (size_t i = 0; i < std::size(kPlaces); ++i) {
        const uint64_t byte = (i < 8 ? uuid.high() : uuid.low()) >> (56 - i % 8 * 8);
        std::memcpy(&text[kPlaces[i]], kDigits[byte & UINT8_MAX].data(), 2);
    }
    return text;
}

namespace {

Ref make_uuid(const fb::Uuid& uuid) {
    const auto text = uuid_text(uuid);
    return Ref(PyUnicode_FromStringAndSize(text.data(), std::ssize(text)));
}

}  // namespace

Ref make_id(const fb::PointId& id) {
    if (id.kind() == fb::IdKind::NUMBER) return Ref(PyLong_FromUnsignedLongLong(id.number()));
    if (id.kind() == fb::IdKind::TEXT) return make_text(*id.text());
    return make_uuid(*id.uuid());
}

Ref make_id(const fb::Points& points, uint32_t i) {
    if (points.uuids() != nullptr) return make_uuid(*points.uuids()->Get(i));
    if (points.numbers() == nullptr) return make_id(*points.ids()->Get(i));
    return Ref(PyLong_FromUnsignedLongLong(points.numbers()->Get(i)));
}

Ref make_vector_columns(const fb::Points& points, const char* reply) {
    return convert(points.vectors(), [&](const fb::ReplyVectorColumn* column) {
        return make_vector_column(*column, reply).release();
    });
}

Ref read_groups(const grape_buffer& buffer) {
    const auto* reply = fb::GetReply(buffer.data)->body_as_GroupsReply();
    if (reply == nullptr) {
        PyErr_SetString(PyExc_TypeError, "the reply contains no groups");
        return {};
    }
    return convert(reply->groups(), [&](const fb::Group* group) {
        return make_group(*group, buffer.data).release();
    });
}

Ref read_points(const grape_buffer& buffer) {
    const fb::Reply& reply = *fb::GetReply(buffer.data);
    Ref lists = make_lists(reply, buffer.data);
    if (!lists) return {};
    Ref next = Ref::borrow(Py_None);
    if (const auto* scroll = reply.body_as_ScrollReply();
        scroll != nullptr && scroll->next_page_offset() != nullptr) {
        next = make_id(*scroll->next_page_offset());
        if (!next) return {};
    }
    return Ref(PyTuple_Pack(2, lists.get(), next.get()));
}

Ref read_hits(const grape_buffer& buffer) {
    return make_points(*fb::GetReply(buffer.data)->body_as_QueryReply()->points());
}

Ref read_arrays(const grape_buffer& buffer) {
    const auto* const batch = fb::GetReply(buffer.data)->body_as_QueryBatchReply();
    if (batch == nullptr) return Ref(PyErr_Format(PyExc_TypeError, "the reply is no batch"));
    const auto& results = *batch->results();
    const bool has_numbers = std::all_of(results.begin(), results.end(), [](const auto* each) {
        return each->points()->count() == 0 || each->points()->numbers() != nullptr;
    });
    std::string counts, numbers, scores;
    const auto append = [](std::string& to, auto value) {
        to.append(reinterpret_cast<const char*>(&value), sizeof(value));
    };
    const Ref others(PyList_New(0));
    if (!others) return {};
    for (const fb::QueryReply* result : results) {
        const fb::Points& points = *result->points();
        append(counts, points.count());
        for (uint32_t i = 0; i < points.count(); i++) {
            append(scores, points.scores()->Get(i));
            if (has_numbers) {
                append(numbers, points.numbers()->Get(i));
            } else if (const Ref id = make_id(points, i);
                       !id || PyList_Append(others.get(), id.get()) != 0) {
                return {};
            }
        }
    }
    return Ref(Py_BuildValue("y#y#Oy#", counts.data(), std::ssize(counts), numbers.data(),
                             std::ssize(numbers), others.get(), scores.data(), std::ssize(scores)));
}

}  // namespace grape::python
