// The extension module grapedb._native: grape.h with Python's types. _native.pyi describes it.
#include <new>

#include "bindings/python/native/arrow.h"
#include "bindings/python/native/buffer.h"
#include "bindings/python/native/database.h"
#include "bindings/python/native/json.h"
#include "bindings/python/native/points.h"
#include "bindings/python/native/search.h"
#include "bindings/python/native/table.h"

namespace grape::python {
namespace {

// Calls a function that reads a reply.
template <Ref (*read)(const grape_buffer& buffer)>
PyObject* read_reply(PyObject*, PyObject* reply) {
    const grape_buffer* const buffer = buffer_of(reply);
    if (buffer == nullptr) return nullptr;
    try {
        return read(*buffer).release();
    } catch (const std::bad_alloc&) {
        return PyErr_NoMemory();
    }
}

constexpr char kStopName[] = "grape_stop";

grape_stop* stop_of(PyObject* capsule) {
    return static_cast<grape_stop*>(PyCapsule_GetPointer(capsule, kStopName));
}

PyObject* make_stop(PyObject*, PyObject*) {
    auto* const stop = new (std::nothrow) grape_stop GRAPE_STOP_INIT;
    if (stop == nullptr) return PyErr_NoMemory();
    PyObject* const capsule =
        PyCapsule_New(stop, kStopName, [](PyObject* self) { delete stop_of(self); });
    if (capsule == nullptr) delete stop;
    return capsule;
}

PyObject* call_with_stop(PyObject*, PyObject* arguments) {
    PyObject *capsule = nullptr, *function = nullptr;
    if (!PyArg_ParseTuple(arguments, "OO", &capsule, &function)) return nullptr;
    grape_stop* const stop = stop_of(capsule);
    if (stop == nullptr) return nullptr;
    grape_stop* const outer = grape_set_stop(stop);
    PyObject* const result = PyObject_CallNoArgs(function);
    grape_set_stop(outer);
    return result;
}

PyObject* request_stop(PyObject*, PyObject* capsule) {
    grape_stop* const stop = stop_of(capsule);
    if (stop == nullptr) return nullptr;
    grape_request_stop(stop);
    Py_RETURN_NONE;
}

PyObject* is_stopped(PyObject*, PyObject*) {
    return PyBool_FromLong(grape_is_stopped());
}

struct Constant {
    const char* name;
    long value;
};
constexpr Constant kConstants[] = {
    {"JSON", GRAPE_JSON},
    {"MIXED", GRAPE_MIXED | int{GRAPE_BINARY_PAYLOADS}},
    {"COLUMNS", GRAPE_MIXED | int{GRAPE_COLUMNS}},
    {"FLATBUFFERS", GRAPE_FLATBUFFERS | int{GRAPE_BINARY_PAYLOADS}},
    {"DURABILITY_FULL", GRAPE_DURABILITY_FULL},
    {"DURABILITY_GROUP", GRAPE_DURABILITY_GROUP},
    {"DURABILITY_NONE", GRAPE_DURABILITY_NONE},
    {"OPEN_MUST_EXIST", GRAPE_OPEN_MUST_EXIST},
    {"OPEN_IN_MEMORY", GRAPE_OPEN_IN_MEMORY},
    {"OPEN_NO_BACKGROUND", GRAPE_OPEN_NO_BACKGROUND},
    {"OPEN_NO_AUTOMATIC_INDEXES", GRAPE_OPEN_NO_AUTOMATIC_INDEXES},
    {"OPEN_SHARED", GRAPE_OPEN_SHARED},
    {"OPEN_WARM_UP", GRAPE_OPEN_WARM_UP},
    {"OPEN_LOW_PRIORITY", GRAPE_OPEN_LOW_PRIORITY},
    {"OPEN_READ_ONLY", GRAPE_OPEN_READ_ONLY},
};

PyMethodDef functions[] = {
    {"make_stop", make_stop, METH_NOARGS, nullptr},
    {"call_with_stop", call_with_stop, METH_VARARGS, nullptr},
    {"request_stop", request_stop, METH_O, nullptr},
    {"is_stopped", is_stopped, METH_NOARGS, nullptr},
    {"arrow_columns", arrow_columns, METH_O, nullptr},
    {"arrow_lines", arrow_lines, METH_O, nullptr},
    {"read_points", read_reply<read_points>, METH_O, nullptr},
    {"read_groups", read_reply<read_groups>, METH_O, nullptr},
    {"read_page_as_lists", read_reply<read_page_as_lists>, METH_O, nullptr},
    {"read_page_as_buffers", read_reply<read_page_as_buffers>, METH_O, nullptr},
    {"take_texts", take_texts, METH_VARARGS, nullptr},
    {"read_arrays", read_reply<read_arrays>, METH_O, nullptr},
    {"plain_json", reinterpret_cast<PyCFunction>(reinterpret_cast<void (*)()>(plain_json)),
     METH_FASTCALL, nullptr},
    {"encode_get", reinterpret_cast<PyCFunction>(reinterpret_cast<void (*)()>(encode_get)),
     METH_FASTCALL, nullptr},
    {"encode_groups", reinterpret_cast<PyCFunction>(reinterpret_cast<void (*)()>(encode_groups)),
     METH_FASTCALL, nullptr},
    {"encode_batch", reinterpret_cast<PyCFunction>(reinterpret_cast<void (*)()>(encode_batch)),
     METH_FASTCALL, nullptr},
    {nullptr, nullptr, 0, nullptr},
};
PyModuleDef definition = {PyModuleDef_HEAD_INIT,
                          "grapedb._native",
                          nullptr,
                          -1,
                          functions,
                          nullptr,
                          nullptr,
                          nullptr,
                          nullptr};

// Adds the types and constants to the module. Returns false if an exception was raised.
bool fill(PyObject* module) {
    // LD_LIBRARY_PATH can replace the library of the package.
    if (grape_abi_version() < GRAPE_API_VERSION) {
        PyErr_Format(PyExc_ImportError,
                     "grapedb needs libgrape.so %s or later, but found version %s",
                     GRAPE_VERSION_STRING, grape_version());
        return false;
    }
    const Ref threading(PyImport_ImportModule("threading"));
    const Ref thread(threading ? PyObject_CallMethod(threading.get(), "main_thread", nullptr)
                               : nullptr);
    const Ref ident(thread ? PyObject_GetAttrString(thread.get(), "ident") : nullptr);
    if (!ident) return false;
    main_thread = PyLong_AsUnsignedLongMask(ident.get());
    if (!add_buffer_type(module) || !add_database_type(module)) return false;
    for (const Constant& constant : kConstants) {
        if (PyModule_AddIntConstant(module, constant.name, constant.value) != 0) return false;
    }
    return PyModule_AddStringConstant(module, "VERSION", grape_version()) == 0;
}

}  // namespace
}  // namespace grape::python

PyMODINIT_FUNC PyInit__native() {
    grape::python::Ref module(PyModule_Create(&grape::python::definition));
    return module && grape::python::fill(module.get()) ? module.release() : nullptr;
}
