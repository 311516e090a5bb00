#include "bindings/python/native/search.h"

#include <algorithm>
#include <cmath>
#include <memory>
#include <new>
#include <optional>
#include <string_view>
#include <vector>

#include "bindings/python/native/points.h"
#include "schema/request_generated.h"

namespace grape::python {
namespace {

// Is false for NaN too. Unlike a conversion, it is safe in a program that traps overflows.
bool fits_float(double number) {
    return std::isless(std::fabs(number), 0x1p128 - 0x1p103);
}

// Each of these returns false if the value is not of the plain type.
bool read(PyObject* value, bool& out) {
    out = value == Py_True;
    return out || value == Py_False;
}

bool read(PyObject* value, uint64_t& out) {
    if (!PyLong_CheckExact(value)) return false;
    out = PyLong_AsUnsignedLongLong(value);
    return PyErr_Occurred() == nullptr;
}

bool read(PyObject* value, float& out) {
    if (!PyFloat_CheckExact(value) && !PyLong_CheckExact(value)) return false;
    const double number = PyFloat_AsDouble(value);
    if (PyErr_Occurred() != nullptr || !fits_float(number)) return false;
    out = static_cast<float>(number);
    return true;
}

bool read(PyObject* value, std::string_view& out) {
    Py_ssize_t size = 0;
    const char* const text =
        PyUnicode_CheckExact(value) ? PyUnicode_AsUTF8AndSize(value, &size) : nullptr;
    if (text != nullptr) out = {text, static_cast<size_t>(size)};
    return text != nullptr;
}

template <typename Value>
bool read(PyObject* value, std::optional<Value>& out) {
    return value == Py_None || read(value, out.emplace());
}

// All of a payload, none, or some keys. Other paths take the way through JSON, whose errors name
// them as the program has.
struct PayloadChoice {
    bool is_all = false;
    std::vector<std::string_view> keys;
};

bool is_plain_key(std::string_view key) {
    constexpr size_t kKeyBytesMax = 64;
    return !key.empty() && key.size() <= kKeyBytesMax && std::ranges::all_of(key, [](char each) {
        return each == '_' || (each >= '0' && each <= '9') ||
               ((each | 32) >= 'a' && (each | 32) <= 'z');
    });
}

bool read(PyObject* value, PayloadChoice& out) {
    constexpr Py_ssize_t kKeysMax = 16;
    if (!PyList_CheckExact(value)) return read(value, out.is_all);
    if (PyList_Size(value) > kKeysMax) return false;
    for (Py_ssize_t i = 0; i < PyList_Size(value); i++) {
        std::string_view& key = out.keys.emplace_back();
        if (!read(PyList_GetItem(value, i), key) || !is_plain_key(key)) return false;
    }
    return !out.keys.empty();
}

// In the order of the arguments after the query.
struct Options {
    std::string_view collection, vector_name;
    std::optional<uint64_t> transaction, ef;
    std::optional<std::string_view> filter;
    std::optional<float> score_threshold, recall;
    uint64_t limit = 0, offset = 0;
    PayloadChoice payload;
    bool vectors = false, exact = false;

    bool take(PyObject* const* next) {
        const auto all = [&next](auto&... each) { return (read(*next++, each) && ...); };
        // FlatBuffers do not tell 0 and "" from missing values.
        return all(collection, transaction, limit, filter, payload, vectors, vector_name, offset,
                   score_threshold, exact, ef, recall) &&
               limit != 0 && !collection.empty() && ef.value_or(0) <= UINT32_MAX;
    }
};
constexpr Py_ssize_t kArguments = 13;

// Appends the numbers of a list, or of an array of float32 or float64.
bool read_vector(PyObject* query, std::vector<float>& out) {
    if (PyList_CheckExact(query)) {
        for (Py_ssize_t i = 0; i < PyList_Size(query); i++) {
            if (!read(PyList_GetItem(query, i), out.emplace_back())) return false;
        }
        return !out.empty();
    }
    Py_buffer view;
    if (PyObject_GetBuffer(query, &view, PyBUF_ND | PyBUF_FORMAT) != 0) return false;
    const std::string_view format = view.ndim == 1 ? view.format : "";  // "=f" if not aligned
    const auto copy = [&](const auto* first) { out.assign(first, first + view.shape[0]); };
    if (format == "f") copy(static_cast<const float*>(view.buf));
    if (format == "d") {
        const auto* const first = static_cast<const double*>(view.buf);
        // The package tells an infinite double from one that is too large for a float.
        if (std::all_of(first, first + view.shape[0], fits_float)) copy(first);
    }
    PyBuffer_Release(&view);
    return !out.empty();
}

using Builder = flatbuffers::FlatBufferBuilder;

flatbuffers::Offset<fb::SearchParams> add_params(Builder& builder, const Options& options) {
    if (!options.exact && !options.ef && !options.recall) return 0;
    return fb::CreateSearchParams(builder, options.exact, options.ef, false, 0, 0, options.recall);
}

flatbuffers::Offset<fb::Selector> add_selector(Builder& builder, const PayloadChoice& choice) {
    if (choice.keys.empty())
        return fb::CreateSelector(builder,
                                  choice.is_all ? fb::SelectorKind::ALL : fb::SelectorKind::NONE);
    const auto names = builder.CreateVector<flatbuffers::Offset<fb::Text>>(
        choice.keys.size(),
        [&](size_t i) { return fb::CreateText(builder, builder.CreateString(choice.keys[i])); });
    return fb::CreateSelector(builder, fb::SelectorKind::INCLUDE, names);
}

// Returns 0 unless the value is a valid id of the type int or str.
flatbuffers::Offset<fb::PointId> add_id(Builder& builder, PyObject* value) {
    constexpr size_t kTextBytesMax = 255;
    uint64_t number = 0;
    std::string_view text;
    if (PyLong_CheckExact(value))
        return read(value, number) ? fb::CreatePointId(builder, fb::IdKind::NUMBER, number) : 0;
    if (!read(value, text) || text.empty() || text.size() > kTextBytesMax) return 0;
    return fb::CreatePointId(builder, fb::IdKind::TEXT, 0, nullptr, builder.CreateString(text));
}

// Returns false if an argument does not have the plainest type.
bool write_get(PyObject* const* arguments, Builder& builder) {
    constexpr Py_ssize_t kIdsMax = 1000;  // many numbers are faster in a blob
    PyObject* const list = arguments[0];
    std::string_view collection;
    std::optional<uint64_t> transaction;
    PayloadChoice payload;
    bool vectors = false;
    if (!PyList_CheckExact(list) || PyList_Size(list) == 0 || PyList_Size(list) > kIdsMax ||
        !read(arguments[1], collection) || collection.empty() || !read(arguments[2], transaction) ||
        !read(arguments[3], payload) || !read(arguments[4], vectors)) {
        return false;
    }
    std::vector<flatbuffers::Offset<fb::PointId>> ids;
    for (Py_ssize_t i = 0; i < PyList_Size(list); i++) {
        if (ids.emplace_back(add_id(builder, PyList_GetItem(list, i))).IsNull()) return false;
    }
    const auto column =
        fb::CreateIdColumn(builder, flatbuffers::nullopt, 0, builder.CreateVector(ids));
    const auto name = builder.CreateString(collection);
    const auto with_payload = add_selector(builder, payload);
    const auto with_vectors = vectors ? fb::CreateSelector(builder, fb::SelectorKind::ALL) : 0;
    const auto body = fb::CreateGetPoints(builder, name, column, with_payload, with_vectors);
    fb::FinishRequestBuffer(builder, fb::CreateRequest(builder, fb::RequestBody::GetPoints,
                                                       body.Union(), 0, transaction));
    return true;
}

PyObject* bytes_of(const Builder& builder) {
    return PyBytes_FromStringAndSize(reinterpret_cast<const char*>(builder.GetBufferPointer()),
                                     builder.GetSize());
}

// What to search for. With none of these, it is row 0 of blob 0.
struct Wanted {
    std::vector<float> vector;
    std::optional<std::string_view> json;
    std::optional<uint64_t> rows;  // of blob 0, for a batch

    bool take(PyObject* query) {
        if (PyUnicode_CheckExact(query)) return read(query, json);
        return PyLong_CheckExact(query) ? read(query, rows) : read_vector(query, vector);
    }
};

struct Grouping {
    std::string_view by;  // empty: no groups
    uint64_t size = 0;
};

void write_request(const Options& options, const Wanted& wanted, Builder& builder,
                   const Grouping& groups = {}, uint32_t threads = 1) {
    const bool is_batch = wanted.rows.has_value();
    // All searches of a batch share these parts.
    const auto collection = builder.CreateString(options.collection);
    const auto name = options.vector_name.empty() ? 0 : builder.CreateString(options.vector_name);
    const auto filter = options.filter ? builder.CreateString(*options.filter) : 0;
    const bool has_payload = options.payload.is_all || !options.payload.keys.empty();
    const auto payload = has_payload ? add_selector(builder, options.payload) : 0;
    const auto vectors = options.vectors ? fb::CreateSelector(builder, fb::SelectorKind::ALL) : 0;
    const auto params = add_params(builder, options);
    const auto add_search = [&]<typename Table>(flatbuffers::Offset<Table> query) {
        return fb::CreateQueryPoints(builder, is_batch ? 0 : collection,
                                     fb::QueryTraits<Table>::enum_value, query.Union(), name,
                                     options.limit, options.offset, options.score_threshold, params,
                                     filter, payload, vectors);
    };
    const auto add_row = [&](size_t row) {
        return add_search(fb::CreateDenseVector(builder, fb::CreateBlobRow(builder, 0, row)));
    };
    const auto add_single = [&] {
        if (wanted.json)
            return add_search(fb::CreateJsonQuery(builder, builder.CreateString(*wanted.json)));
        if (wanted.vector.empty()) return add_row(0);
        const auto data =
            builder.CreateVector(reinterpret_cast<const uint8_t*>(wanted.vector.data()),
                                 wanted.vector.size() * sizeof(float));
        return add_search(fb::CreateDenseVector(builder, 0, data));
    };
    flatbuffers::Offset<void> body;
    auto type = fb::RequestBody::QueryPoints;
    if (is_batch) {
        const auto searches =
            builder.CreateVector<flatbuffers::Offset<fb::QueryPoints>>(*wanted.rows, add_row);
        body = fb::CreateQueryBatch(
                   builder, collection, searches,
                   threads != 1 ? flatbuffers::Optional<uint32_t>(threads) : flatbuffers::nullopt)
                   .Union();
        type = fb::RequestBody::QueryBatch;
    } else if (!groups.by.empty()) {
        const auto by = builder.CreateString(groups.by);
        body = fb::CreateQueryGroups(builder, add_single(), by, groups.size).Union();
        type = fb::RequestBody::QueryGroups;
    } else {
        body = add_single().Union();
    }
    fb::FinishRequestBuffer(builder,
                            fb::CreateRequest(builder, type, body, 0, options.transaction));
}

// Calls `use` with the options and the query, or returns None if they are not plain.
template <typename Use>
PyObject* with_search(PyObject* const* arguments, Py_ssize_t count, const Use& use) {
    if (count != kArguments)
        return PyErr_Format(PyExc_TypeError, "expected %zd arguments", kArguments);
    try {
        Options options;
        Wanted wanted;
        if (options.take(arguments + 1) && wanted.take(arguments[0])) return use(options, wanted);
        PyErr_Clear();
        Py_RETURN_NONE;
    } catch (const std::bad_alloc&) {
        return PyErr_NoMemory();
    }
}

}  // namespace

PyObject* encode_batch(PyObject*, PyObject* const* arguments, Py_ssize_t count) {
    if (count < 1) return PyErr_Format(PyExc_TypeError, "expected a number of threads");
    return with_search(arguments + 1, count - 1, [=](const Options& options, const Wanted& wanted) {
        uint64_t threads = 0;
        if (!read(arguments[0], threads) || threads == 0 || threads > UINT32_MAX) {
            PyErr_Clear();
            return Py_NewRef(Py_None);
        }
        Builder builder;
        write_request(options, wanted, builder, {}, static_cast<uint32_t>(threads));
        return bytes_of(builder);
    });
}

PyObject* encode_groups(PyObject*, PyObject* const* arguments, Py_ssize_t count) {
    if (count < 2) return PyErr_Format(PyExc_TypeError, "expected a field and a size");
    return with_search(arguments + 2, count - 2, [=](const Options& options, const Wanted& wanted) {
        Grouping groups;
        if (!read(arguments[0], groups.by) || !is_plain_key(groups.by) ||
            !read(arguments[1], groups.size) || groups.size == 0) {
            PyErr_Clear();
            return Py_NewRef(Py_None);
        }
        Builder builder;
        write_request(options, wanted, builder, groups);
        return bytes_of(builder);
    });
}

PyObject* encode_get(PyObject*, PyObject* const* arguments, Py_ssize_t count) {
    if (count != 5) return PyErr_Format(PyExc_TypeError, "expected 5 arguments");
    try {
        Builder builder;
        if (write_get(arguments, builder)) return bytes_of(builder);
        PyErr_Clear();
        Py_RETURN_NONE;
    } catch (const std::bad_alloc&) {
        return PyErr_NoMemory();
    }
}

PyObject* run_search(grape_db* db, PyObject* const* arguments, Py_ssize_t count) {
    return with_search(arguments, count, [db](const Options& options, const Wanted& wanted) {
        const std::vector<float>& vector = wanted.vector;
        if (options.vectors || wanted.rows || vector.size() > UINT32_MAX) return Py_NewRef(Py_None);
        Builder builder(512);
        write_request(options, {{}, wanted.json, std::nullopt}, builder);
        grape_blob blob = {};
        blob.data = vector.data();
        blob.rows = 1;
        blob.type = GRAPE_F32;
        blob.dim = static_cast<uint32_t>(vector.size());
        grape_buffer reply = GRAPE_BUFFER_INIT;
        const std::unique_ptr<grape_buffer, void (*)(grape_buffer*)> owner(&reply,
                                                                           grape_buffer_release);
        grape_error error;
        const grape_status status = until_ctrl_c([&] {
            return grape_request(db, GRAPE_FLATBUFFERS | uint32_t{GRAPE_BINARY_PAYLOADS},
                                 builder.GetBufferPointer(), builder.GetSize(), &blob,
                                 vector.empty() ? 0 : 1, &reply, &error);
        });
        return status < 0 ? raise(error) : read_hits(reply).release();
    });
}

}  // namespace grape::python
