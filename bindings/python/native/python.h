// Python's stable ABI, and the few helpers that all files of the extension module use. The module
// works with CPython 3.14 and later versions.
#pragma once

#define Py_LIMITED_API 0x030e0000
// Python's headers for Windows assume 32 bits with other compilers than Microsoft's.
#if defined(_WIN64) && !defined(_MSC_VER) && !defined(MS_WIN64)
#define MS_WIN64
#endif
#include <Python.h>
#include <grape/grape.h>

#include <cstring>
#include <utility>

namespace grape::python {

// Owns a reference to a Python object, or none. Needs the GIL.
class Ref {
  public:
    Ref() = default;
    explicit Ref(PyObject* owned) : object_(owned) {}
    Ref(Ref&& other) noexcept : object_(std::exchange(other.object_, nullptr)) {}
    Ref& operator=(Ref&& other) noexcept {
        std::swap(object_, other.object_);
        return *this;
    }
    ~Ref() { Py_XDECREF(object_); }

    static Ref borrow(PyObject* object) { return Ref(Py_NewRef(object)); }

    PyObject* get() const { return object_; }
    PyObject* release() { return std::exchange(object_, nullptr); }
    explicit operator bool() const { return object_ != nullptr; }

  private:
    PyObject* object_ = nullptr;
};

// Returns a list with `make(i)` for each i below `count`.
template <typename Count, typename Make>
Ref make_list(Count count, const Make& make) {
    Ref list(PyList_New(static_cast<Py_ssize_t>(count)));
    if (!list) return {};
    for (Count i = 0; i < count; i++) {
        Ref item = make(i);
        if (!item) return {};
        PyList_SetItem(list.get(), static_cast<Py_ssize_t>(i), item.release());
    }
    return list;
}

// Holds the GIL while the library calls a function of this module, on any thread.
class Callback {
  public:
    Callback() : state_(PyGILState_Ensure()) { depth_++; }
    Callback(const Callback&) = delete;
    Callback& operator=(const Callback&) = delete;
    ~Callback() {
        depth_--;
        PyGILState_Release(state_);
    }

    // Whether the calling thread is in a callback. It must not close databases there.
    static bool is_running() { return depth_ != 0; }

  private:
    static inline thread_local int depth_ = 0;
    PyGILState_STATE state_;
};

// Runs `call` without the GIL, and returns its result.
template <typename Call>
auto without_gil(const Call& call) {
    PyThreadState* const state = PyEval_SaveThread();
    const auto result = call();
    PyEval_RestoreThread(state);
    return result;
}

inline unsigned long main_thread = 0;  // the only one that gets Ctrl-C

// Runs no handler, because that could use the database.
inline int32_t was_ctrl_c_pressed(void* was_pressed) {
    const Callback callback;
    return *static_cast<int32_t*>(was_pressed) |= PyOS_InterruptOccurred();
}

// Like without_gil(), but Ctrl-C ends the call. If its handler raises an exception, that is set
// afterwards. Otherwise the call runs again, because a stopped one has changed nothing.
template <typename Call>
grape_status until_ctrl_c(const Call& call) {
    if (PyThread_get_thread_ident() != main_thread) return without_gil(call);
    while (true) {
        int32_t was_pressed = 0;
        grape_stop stop = {sizeof(stop), 0, 0, was_ctrl_c_pressed, &was_pressed};
        grape_stop* const outer = grape_set_stop(&stop);
        const grape_status status = without_gil(call);
        grape_set_stop(outer);
        if (was_pressed == 0) return status;
        if (status != GRAPE_E_CANCELLED || PyErr_Occurred() != nullptr) {
            PyErr_SetInterrupt();  // the interpreter calls the handler later
            return status;
        }
        // The same function here would also wake an event loop a second time.
        const Ref signals(PyImport_ImportModule("signal"));
        const Ref number(signals ? PyObject_GetAttrString(signals.get(), "SIGINT") : nullptr);
        const Ref handler(
            number ? PyObject_CallMethod(signals.get(), "getsignal", "O", number.get()) : nullptr);
        auto* const frame = reinterpret_cast<PyObject*>(PyEval_GetFrame());
        if (!handler || !Ref(PyObject_CallFunction(handler.get(), "OO", number.get(),
                                                   frame != nullptr ? frame : Py_None)))
            return status;
    }
}

// Returns the exception that describes a failed call, or nothing if that fails.
inline Ref make_exception(const grape_error& error) {
    const Ref errors(PyImport_ImportModule("grapedb.errors"));
    if (!errors) return {};
    // The message may have been cut within a character.
    Ref text(PyUnicode_DecodeUTF8(error.message, static_cast<Py_ssize_t>(strlen(error.message)),
                                  "replace"));
    if (!text) return {};
    char field[sizeof(error.message)];
    grape_error_field(&error, field, sizeof(field));
    return Ref(PyObject_CallMethod(errors.get(), "from_status", "iiOsy", error.status, error.detail,
                                   text.get(), grape_error_reason(&error), field));
}

// Raises the exception for a failed call, unless another one is set. Returns nullptr.
inline PyObject* raise(const grape_error& error) {
    if (PyErr_Occurred() != nullptr) return nullptr;
    const Ref exception = make_exception(error);
    if (exception) {
        PyErr_SetObject(reinterpret_cast<PyObject*>(Py_TYPE(exception.get())), exception.get());
    }
    return nullptr;
}

}  // namespace grape::python
