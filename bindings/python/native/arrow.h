// Reads the capsules of Arrow's PyCapsule interface. All functions return nullptr if an exception
// was raised.
#pragma once

#include "bindings/python/native/python.h"

namespace grape::python {

// _native.pyi describes these three.
PyObject* arrow_columns(PyObject* module, PyObject* stream);
PyObject* arrow_lines(PyObject* module, PyObject* stream);
PyObject* upsert_arrow(grape_db* db, PyObject* arguments);

}  // namespace grape::python
