// Prints requests as JSON, several times as fast as the module json does.
#pragma once

#include "bindings/python/native/python.h"

namespace grape::python {

// _native.pyi describes it.
PyObject* plain_json(PyObject* module, PyObject* const* arguments, Py_ssize_t count);

}  // namespace grape::python
