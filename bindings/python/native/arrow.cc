#include "bindings/python/native/arrow.h"

#include <grape/arrow.h>

#include <algorithm>

#include "bindings/python/native/buffer.h"

namespace grape::python {
namespace {

// The struct of Arrow's C stream interface.
struct BatchStream {
    int (*get_schema)(BatchStream*, ArrowSchema*);
    int (*get_next)(BatchStream*, ArrowArray*);
    const char* (*get_last_error)(BatchStream*);
    void (*release)(BatchStream*);
    void* private_data;
};

template <typename Struct>
struct Released : Struct {
    Released() : Struct() {}
    Released(const Released&) = delete;
    Released& operator=(const Released&) = delete;
    ~Released() {
        if (this->release == nullptr) return;
        // The producer may run Python code, which must not see an exception.
        PyObject *type = nullptr, *value = nullptr, *trace = nullptr;
        PyErr_Fetch(&type, &value, &trace);
        this->release(this);
        PyErr_Restore(type, value, trace);
    }
};

// The capsule keeps the stream. Functions return false if an exception was raised.
class Batches {
  public:
    bool open(PyObject* capsule) {
        stream_ = static_cast<BatchStream*>(PyCapsule_GetPointer(capsule, "arrow_array_stream"));
        return stream_ != nullptr &&
               check(without_gil([this] { return stream_->get_schema(stream_, &schema); }));
    }
    // Calls `use`, which returns false after an exception, with each batch.
    bool read(const auto& use) {
        for (;;) {
            Released<ArrowArray> batch;
            if (!check(without_gil([&] { return stream_->get_next(stream_, &batch); })))
                return false;
            if (batch.release == nullptr) return true;
            if (!use(batch)) return false;
        }
    }

    Released<ArrowSchema> schema;

  private:
    bool check(int code) const {
        if (code == 0) return true;
        const char* message = stream_->get_last_error(stream_);
        grape_error error = GRAPE_ERROR_INIT;
        error.status = GRAPE_E_IO;
        PyOS_snprintf(error.message, sizeof(error.message), "the table cannot be read: %s",
                      message != nullptr ? message : "no reason is given");
        raise(error);
        return false;
    }

    BatchStream* stream_ = nullptr;
};

}  // namespace

PyObject* arrow_columns(PyObject*, PyObject* stream) {
    Batches batches;
    if (!batches.open(stream)) return nullptr;
    const bool is_table = std::strcmp(batches.schema.format, "+s") == 0;
    const auto describe = [&batches](int64_t i) {
        const ArrowSchema& column = *batches.schema.children[i];
        const char* items = column.n_children == 1 ? column.children[0]->format : "";
        return Ref(
            Py_BuildValue("sss", column.name != nullptr ? column.name : "", column.format, items));
    };
    return make_list(is_table ? batches.schema.n_children : 0, describe).release();
}

PyObject* arrow_lines(PyObject*, PyObject* stream) {
    Batches batches;
    Ref parts(PyList_New(0));
    const auto convert = [&](const ArrowArray& batch) {
        grape_buffer lines = GRAPE_BUFFER_INIT;
        grape_error error;
        if (grape_arrow_to_json(&batches.schema, &batch, &lines, &error) < 0)
            return raise(error) != nullptr;
        const Ref part = make_buffer(lines);
        return part && PyList_Append(parts.get(), part.get()) == 0;
    };
    return parts && batches.open(stream) && batches.read(convert) ? parts.release() : nullptr;
}

PyObject* upsert_arrow(grape_db* db, PyObject* arguments) {
    PyObject *stream = nullptr, *done = nullptr;
    const char* options = nullptr;
    long long rows_max = 0;
    if (!PyArg_ParseTuple(arguments, "OyLO", &stream, &options, &rows_max, &done)) return nullptr;
    Batches batches;
    const auto write = [&](const ArrowArray& batch) {
        for (ArrowArray part = batch; part.offset < batch.offset + batch.length;) {
            part.length = std::min<int64_t>(rows_max, batch.offset + batch.length - part.offset);
            grape_buffer reply = GRAPE_BUFFER_INIT;
            grape_error error;
            const grape_status status = until_ctrl_c([&] {
                return grape_upsert_arrow(db, options, &batches.schema, &part, &reply, &error);
            });
            if (PyErr_Occurred() != nullptr) return false;  // from an embedder
            if ((status == GRAPE_E_LIMIT || status == GRAPE_E_NOMEM) && part.length > 1) {
                rows_max = part.length / 2;
                continue;
            }
            if (status < 0) return raise(error) != nullptr;
            const Ref buffer = make_buffer(reply);
            const auto rows = static_cast<long long>(part.length);
            if (!buffer || !Ref(PyObject_CallFunction(done, "LO", rows, buffer.get())))
                return false;
            part.offset += part.length;
        }
        return true;
    };
    return batches.open(stream) && batches.read(write) ? Py_NewRef(Py_None) : nullptr;
}

}  // namespace grape::python
