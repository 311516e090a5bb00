#include "bindings/python/native/json.h"

#include <charconv>
#include <cmath>
#include <memory>
#include <new>
#include <string>
#include <string_view>

namespace grape::python {
namespace {

constexpr int kDepthMax = 32;  // ends cycles too

bool needs_escape(unsigned char byte) {
    return byte < ' ' || byte == '"' || byte == '\\';
}

// The loop has no exit, so compilers use vector instructions.
bool needs_escapes(std::string_view text) {
    unsigned char found = 0;
    for (const char each : text)
        found |= static_cast<unsigned char>(needs_escape(static_cast<unsigned char>(each)));
    return found != 0;
}

// Each function returns false if the module json has to print the value, or if it has raised an
// exception.
class JsonPrinter {
  public:
    explicit JsonPrinter(PyObject* convert) : convert_(convert) {}

    bool print(PyObject* value, int depth);
    const std::string& text() const { return out_; }

  private:
    bool put(std::string_view text) {
        out_ += text;
        return true;
    }
    bool print_text(PyObject* value);
    bool print_integer(PyObject* value);
    bool print_float(double value);
    bool print_items(PyObject* sequence, int depth);
    bool print_members(PyObject* dictionary, int depth);

    PyObject* const convert_;
    std::string out_;
};

bool JsonPrinter::print(PyObject* value, int depth) {
    if (PyUnicode_CheckExact(value)) return print_text(value);
    if (PyLong_CheckExact(value)) return print_integer(value);
    if (PyFloat_Check(value)) return print_float(PyFloat_AsDouble(value));
    if (value == Py_None) return put("null");
    if (PyBool_Check(value)) return put(value == Py_True ? "true" : "false");
    if (depth == kDepthMax) return false;
    if (PyDict_CheckExact(value)) return print_members(value, depth + 1);
    if (PyList_CheckExact(value) || PyTuple_CheckExact(value)) return print_items(value, depth + 1);
    if (PyUnicode_Check(value) || PyLong_Check(value) || PyDict_Check(value) ||
        PyList_Check(value) || PyTuple_Check(value)) {
        return false;
    }
    const Ref converted(PyObject_CallFunctionObjArgs(convert_, value, nullptr));
    return converted && print(converted.get(), depth + 1);
}

// PyUnicode_AsUTF8AndSize() would leave a copy in each of the caller's strings.
bool JsonPrinter::print_text(PyObject* value) {
    const Ref bytes(PyUnicode_AsUTF8String(value));
    if (!bytes) {
        PyErr_Clear();
        return false;
    }
    const std::string_view text(PyBytes_AsString(bytes.get()),
                                static_cast<size_t>(PyBytes_Size(bytes.get())));
    constexpr size_t kPieceBytes = 64;
    constexpr std::string_view kNamed = "\"\\\b\f\n\r\t", kNames = "\"\\bfnrt";
    out_ += '"';
    for (size_t at = 0; at < text.size(); at += kPieceBytes) {
        const std::string_view piece = text.substr(at, kPieceBytes);
        if (!needs_escapes(piece)) {
            out_ += piece;
            continue;
        }
        for (const char each : piece) {
            if (!needs_escape(static_cast<unsigned char>(each))) {
                out_ += each;
            } else if (const size_t name = kNamed.find(each); name != kNamed.npos) {
                out_ += {'\\', kNames[name]};
            } else {
                out_ += {'\\', 'u', '0', '0', "01"[each / 16], "0123456789abcdef"[each % 16]};
            }
        }
    }
    return put("\"");
}

bool JsonPrinter::print_integer(PyObject* value) {
    int overflow = 0;
    const long long number = PyLong_AsLongLongAndOverflow(value, &overflow);
    if (overflow != 0) return false;
    char digits[24];
    return put({digits, std::to_chars(digits, digits + sizeof(digits), number).ptr});
}

bool JsonPrinter::print_float(double value) {
    if (!std::isfinite(value)) return false;
    const std::unique_ptr<char, void (*)(void*)> digits(
        PyOS_double_to_string(value, 'r', 0, Py_DTSF_ADD_DOT_0, nullptr), PyMem_Free);
    return digits != nullptr && put(digits.get());
}

// `convert_` can change any container, so its items are held while they are printed.
bool JsonPrinter::print_items(PyObject* sequence, int depth) {
    out_ += '[';
    for (Py_ssize_t i = 0; i < PySequence_Size(sequence); ++i) {
        if (i != 0) out_ += ',';
        const Ref item(PySequence_GetItem(sequence, i));
        if (!item || !print(item.get(), depth)) return false;
    }
    return put("]");
}

bool JsonPrinter::print_members(PyObject* dictionary, int depth) {
    const Py_ssize_t size = PyDict_Size(dictionary);
    PyObject *key = nullptr, *value = nullptr;
    out_ += '{';
    for (Py_ssize_t place = 0, i = 0; PyDict_Next(dictionary, &place, &key, &value); ++i) {
        if (i != 0) out_ += ',';
        const Ref held_key = Ref::borrow(key), held = Ref::borrow(value);
        if (!PyUnicode_CheckExact(key) || !print_text(key) || !put(":") || !print(value, depth) ||
            PyDict_Size(dictionary) != size) {
            return false;
        }
    }
    return put("}");
}

}  // namespace

PyObject* plain_json(PyObject*, PyObject* const* arguments, Py_ssize_t count) {
    if (count != 2) return PyErr_Format(PyExc_TypeError, "plain_json() takes 2 arguments");
    try {
        JsonPrinter printer(arguments[1]);
        if (printer.print(arguments[0], 0)) {
            return PyBytes_FromStringAndSize(printer.text().data(),
                                             static_cast<Py_ssize_t>(printer.text().size()));
        }
    } catch (const std::bad_alloc&) {
        return PyErr_NoMemory();
    }
    return PyErr_Occurred() != nullptr ? nullptr : Py_NewRef(Py_None);
}

}  // namespace grape::python
