// Converts a page of a scroll to columns, without a Python object for each point.
#pragma once

#include "bindings/python/native/python.h"

namespace grape::python {

// _native.pyi describes the results. They are empty if an exception was raised.
Ref read_page_as_lists(const grape_buffer& buffer);
Ref read_page_as_buffers(const grape_buffer& buffer);
PyObject* take_texts(PyObject* module, PyObject* arguments);

}  // namespace grape::python
