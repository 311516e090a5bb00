// Writes searches for dense vectors, and reads by id, as FlatBuffers, which is several times as
// fast as JSON.
#pragma once

#include "bindings/python/native/python.h"

namespace grape::python {

// _native.pyi describes the arguments and the results.
PyObject* encode_batch(PyObject* module, PyObject* const* arguments, Py_ssize_t count);
PyObject* encode_groups(PyObject* module, PyObject* const* arguments, Py_ssize_t count);
PyObject* encode_get(PyObject* module, PyObject* const* arguments, Py_ssize_t count);
PyObject* run_search(grape_db* db, PyObject* const* arguments, Py_ssize_t count);

}  // namespace grape::python
