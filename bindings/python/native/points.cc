#include "bindings/python/native/points.h"

#include <cinttypes>
#include <cstdio>
#include <string>

#include "schema/reply_generated.h"

namespace grape::python {
namespace {

// Returns a list with `make(i)` for each i below `count`.
template <typename Make>
Ref make_list(size_t count, const Make& make) {
    Ref list(PyList_New(static_cast<Py_ssize_t>(count)));
    if (!list) return {};
    for (size_t i = 0; i < count; i++) {
        Ref item = make(i);
        if (!item) return {};
        PyList_SetItem(list.get(), static_cast<Py_ssize_t>(i), item.release());
    }
    return list;
}

// Returns the elements of a FlatBuffers vector, or an empty list if it is missing.
template <typename Vector, typename Make>
Ref convert(const Vector* values, const Make& make) {
    if (values == nullptr) return Ref(PyList_New(0));
    return make_list(values->size(), [&](size_t i) {
        return Ref(make(values->Get(static_cast<flatbuffers::uoffset_t>(i))));
    });
}

Ref make_text(const flatbuffers::String& text) {
    return Ref(PyUnicode_FromStringAndSize(text.c_str(), static_cast<Py_ssize_t>(text.size())));
}

Ref make_id(const fb::PointId& id) {
    if (id.kind() == fb::IdKind::NUMBER) return Ref(PyLong_FromUnsignedLongLong(id.number()));
    if (id.kind() == fb::IdKind::TEXT) return make_text(*id.text());
    char text[37];
    const uint64_t high = id.uuid()->high(), low = id.uuid()->low();
    std::snprintf(text, sizeof text,
                  "%08" PRIx64 "-%04" PRIx64 "-%04" PRIx64 "-%04" PRIx64 "-%012" PRIx64, high >> 32,
                  high >> 16 & 0xffff, high & 0xffff, low >> 48, low & 0xffffffffffff);
    return Ref(PyUnicode_FromString(text));
}

Ref make_ids(const fb::Points& points) {
    if (points.numbers() != nullptr) return convert(points.numbers(), PyLong_FromUnsignedLongLong);
    return convert(points.ids(), [](const fb::PointId* id) { return make_id(*id).release(); });
}

// Returns the payloads as one JSON array, because json.loads() is faster for one text than for
// many.
Ref make_payloads(const fb::Points& points) {
    std::string json;
    if (points.payloads() != nullptr) {
        json = "[";
        for (const flatbuffers::String* payload : *points.payloads()) {
            if (json.size() > 1) json += ',';
            json.append(payload->c_str(), payload->size());
        }
        json += ']';
    }
    return Ref(PyUnicode_FromStringAndSize(json.data(), static_cast<Py_ssize_t>(json.size())));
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

Ref make_order_values(const fb::Points& points) {
    if (points.order_values() != nullptr) {
        return convert(points.order_values(),
                       [](const fb::Scalar* value) { return make_value(*value).release(); });
    }
    if (points.order_integers() != nullptr) {
        return convert(points.order_integers(), PyLong_FromLongLong);
    }
    return convert(points.order_reals(), PyFloat_FromDouble);
}

Ref make_columns(const fb::Points& points, const char* reply) {
    const auto make_vectors = [&](const fb::ReplyVectorColumn* column) {
        return make_vector_column(*column, reply).release();
    };
    Ref parts[] = {make_ids(points),
                   convert(points.versions(), PyLong_FromUnsignedLongLong),
                   make_payloads(points),
                   convert(points.vectors(), make_vectors),
                   convert(points.scores(), PyFloat_FromDouble),
                   make_order_values(points)};
    Ref columns(PyTuple_New(std::size(parts)));
    if (!columns) return {};
    for (size_t i = 0; i < std::size(parts); i++) {
        if (!parts[i]) return {};
        PyTuple_SetItem(columns.get(), static_cast<Py_ssize_t>(i), parts[i].release());
    }
    return columns;
}

// Returns a list with the columns of `points`.
Ref make_single(const fb::Points* points, const char* reply) {
    return make_list(1, [&](size_t) { return make_columns(*points, reply); });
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
    return Ref(Py_BuildValue("NN", lists.release(), next.release()));
}

}  // namespace grape::python
