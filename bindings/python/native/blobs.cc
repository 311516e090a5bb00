#include "bindings/python/native/blobs.h"

#include <cstring>

namespace grape::python {
namespace {

// Returns the type of an array's elements, or 0.
uint32_t element_type(const Py_buffer& view) {
    const char* format = view.format == nullptr ? "B" : view.format;
    if (std::strchr("@=<", *format) != nullptr) format++;
    if (std::strcmp(format, "f") == 0) return GRAPE_F32;
    if (std::strcmp(format, "e") == 0) return GRAPE_F16;
    if (std::strcmp(format, "B") == 0) return GRAPE_U8;
    if (std::strcmp(format, "b") == 0) return GRAPE_I8;
    const bool is_integer = std::strcmp(format, "Q") == 0 || std::strcmp(format, "L") == 0;
    return is_integer && view.itemsize == 8 ? GRAPE_U64 : 0;
}

// Describes the memory of an array. Returns false if the library cannot read it as it is.
bool describe(const Py_buffer& view, grape_blob& blob) {
    if (view.ndim != 1 && view.ndim != 2) return false;
    const Py_ssize_t dim = view.ndim == 2 ? view.shape[1] : 1;
    const Py_ssize_t row_bytes = dim * view.itemsize;
    blob.data = view.buf;
    blob.rows = static_cast<uint64_t>(view.shape[0]);
    blob.type = element_type(view);
    blob.dim = static_cast<uint32_t>(dim);
    blob.stride_bytes = 0;
    if (blob.type == 0 || dim > UINT32_MAX) return false;
    if (view.ndim == 2 && dim > 1 && view.strides[1] != view.itemsize) return false;
    if (blob.rows <= 1) return true;  // the stride has no meaning
    blob.stride_bytes = static_cast<uint64_t>(view.strides[0]);
    return view.strides[0] >= row_bytes;
}

}  // namespace

Blobs::~Blobs() {
    for (Py_buffer& view : views_) PyBuffer_Release(&view);
}

bool Blobs::take(PyObject* arrays) {
    const Py_ssize_t count = PySequence_Size(arrays);
    if (count < 0) return false;
    views_.reserve(static_cast<size_t>(count));
    blobs_.reserve(static_cast<size_t>(count));
    for (Py_ssize_t i = 0; i < count; i++) {
        const Ref array(PySequence_GetItem(arrays, i));
        if (!array || !take_one(array.get())) return false;
    }
    return true;
}

bool Blobs::take_one(PyObject* array) {
    Py_buffer view;
    if (PyObject_GetBuffer(array, &view, PyBUF_STRIDES | PyBUF_FORMAT) != 0) return false;
    views_.push_back(view);
    grape_blob blob;
    if (!describe(view, blob)) {
        PyErr_SetString(PyExc_ValueError, "unsupported type or layout of an array");
        return false;
    }
    blobs_.push_back(blob);
    return true;
}

}  // namespace grape::python
