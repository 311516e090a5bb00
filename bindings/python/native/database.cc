#include "bindings/python/native/database.h"

#include <cstdio>
#include <memory>
#include <new>

#include "bindings/python/native/arrow.h"
#include "bindings/python/native/blobs.h"
#include "bindings/python/native/buffer.h"
#include "bindings/python/native/search.h"

namespace grape::python {
namespace {

struct DatabaseObject {
    PyObject_HEAD grape_db* db;
    bool closed;  // close() was called
};

DatabaseObject* as_database(PyObject* self) {
    return reinterpret_cast<DatabaseObject*>(self);
}

// --- callbacks of the library, on any thread ---

void log(void* ctx, int32_t level, const char* message) {
    const Callback callback;
    const Ref text(
        PyUnicode_DecodeUTF8(message, static_cast<Py_ssize_t>(std::strlen(message)), "replace"));
    auto* const logger = static_cast<PyObject*>(ctx);
    const Ref done(text ? PyObject_CallFunction(logger, "iO", level, text.get()) : nullptr);
    if (!done) PyErr_WriteUnraisable(logger);
}

void free_object(void* ctx) {
    const Callback callback;
    Py_DECREF(static_cast<PyObject*>(ctx));
}

// A submitted request.
struct Job {
    Blobs blobs;
    Ref done;  // the Python function that receives the result
};

void complete(void* ctx, grape_status status, grape_buffer* reply, const grape_error* error) {
    const Callback callback;
    PyObject* const done = static_cast<Job*>(ctx)->done.get();
    const Ref none = Ref::borrow(Py_None);
    const Ref result = status < 0 ? make_exception(*error) : make_buffer(*reply);
    Ref called;
    if (result) {
        called = Ref(PyObject_CallFunctionObjArgs(done, status < 0 ? none.get() : result.get(),
                                                  status < 0 ? result.get() : none.get(), nullptr));
    }
    if (!called) PyErr_WriteUnraisable(done);
}

void free_job(void* ctx) {
    const Callback callback;
    delete static_cast<Job*>(ctx);
}

// An exception that is raised here stays set until backup() returns. It cancels the backup.
int32_t report_progress(void* ctx, uint64_t points_done, uint64_t points_total) {
    const Callback callback;
    if (PyErr_CheckSignals() != 0) return 1;
    if (ctx == Py_None) return 0;
    const Ref done(
        PyObject_CallFunction(static_cast<PyObject*>(ctx), "KK", points_done, points_total));
    return done ? 0 : 1;
}

// Writes the exception that is set into `error`, as "ValueError: ...", and keeps it set.
void describe_exception(grape_error* error) {
    PyObject *type, *value, *trace;
    PyErr_Fetch(&type, &value, &trace);
    PyErr_NormalizeException(&type, &value, &trace);
    const Ref name(PyObject_GetAttrString(type, "__name__"));
    const Ref text(name ? PyUnicode_FromFormat("%U: %S", name.get(), value) : nullptr);
    const Ref bytes(text ? PyUnicode_AsEncodedString(text.get(), "utf-8", "replace") : nullptr);
    const char* const message = bytes ? PyBytes_AsString(bytes.get()) : "an exception";
    std::snprintf(error->message, sizeof(error->message), "%s", message);
    PyErr_Restore(type, value, trace);
}

// Copies the vectors of an array with a row for each text.
grape_status give_vectors(PyObject* array, size_t count, grape_vectors* vectors) {
    const Ref arrays(PyTuple_Pack(1, array));
    Blobs blobs;
    if (!arrays || !blobs.take(arrays.get())) return GRAPE_E_IO;
    const grape_blob& blob = *blobs.data();
    if (blob.type != GRAPE_F32 || blob.rows != count) {
        PyErr_SetString(PyExc_ValueError, "expected float32 vectors, one for each text");
        return GRAPE_E_IO;
    }
    float* out = grape_vectors_allocate(vectors, blob.dim);
    if (out == nullptr) return GRAPE_E_NOMEM;
    const size_t row_bytes = blob.dim * sizeof(float);
    for (size_t row = 0; row < count; row++, out += blob.dim) {
        std::memcpy(out, static_cast<const char*>(blob.data) + row * blob.stride_bytes, row_bytes);
    }
    return GRAPE_OK;
}

// Calls embed(texts, are_queries). On the thread of a request, an exception stays set until the
// call of the library returns, and is then raised there. Other threads have no caller to raise it.
grape_status embed(void* ctx, const grape_texts* texts, grape_vectors* vectors,
                   grape_error* error) {
    const bool has_caller = PyGILState_GetThisThreadState() != nullptr;
    const Callback callback;
    const auto run = [&]() -> grape_status {
        const Ref list = make_list(texts->count, [&](size_t i) {
            const grape_text& text = texts->texts[i];
            return Ref(
                PyUnicode_DecodeUTF8(text.data, static_cast<Py_ssize_t>(text.size), "strict"));
        });
        if (!list) return GRAPE_E_IO;
        PyObject* const are_queries = texts->role == GRAPE_TEXT_QUERY ? Py_True : Py_False;
        const Ref array(PyObject_CallFunctionObjArgs(static_cast<PyObject*>(ctx), list.get(),
                                                     are_queries, nullptr));
        return array ? give_vectors(array.get(), texts->count, vectors) : GRAPE_E_IO;
    };
    const grape_status status = run();
    // The call reports why it was stopped.
    if (PyErr_Occurred() != nullptr && PyErr_ExceptionMatches(PyExc_Exception) != 0 &&
        grape_is_stopped() != 0)
        PyErr_Clear();
    if (PyErr_Occurred() != nullptr) describe_exception(error);
    if (!has_caller) PyErr_Clear();
    return status;
}

// --- arguments ---

// Converters for PyArg_ParseTuple(), which itself does not check the range of unsigned integers.
int read_u64(PyObject* value, void* out) {
    const unsigned long long number = PyLong_AsUnsignedLongLong(value);
    if (PyErr_Occurred() != nullptr) return 0;
    *static_cast<uint64_t*>(out) = number;
    return 1;
}

int read_u32(PyObject* value, void* out) {
    uint64_t number = 0;
    if (read_u64(value, &number) == 0) return 0;
    if (number > UINT32_MAX) {
        PyErr_SetString(PyExc_OverflowError, "the number does not fit into 32 bits");
        return 0;
    }
    *static_cast<uint32_t*>(out) = static_cast<uint32_t>(number);
    return 1;
}

// The common arguments of request() and submit().
struct Message {
    uint32_t encoding;
    const char* data;
    Py_ssize_t size;
};

// --- methods ---

PyObject* create(PyTypeObject* type, PyObject* arguments, PyObject*) {
    const char* path = nullptr;
    PyObject* logger = nullptr;
    grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
    if (!PyArg_ParseTuple(arguments, "yO&iO&O&O&O&zOO&z", &path, read_u64, &options.flags,
                          &options.durability, read_u32, &options.group_delay_ms, read_u32,
                          &options.submit_threads_max, read_u32, &options.submit_waiting_max,
                          read_u64, &options.memory_bytes_max, &options.key, &logger, read_u64,
                          &options.build_threads_max, &options.archive)) {
        return nullptr;
    }
    const auto allocate = reinterpret_cast<allocfunc>(PyType_GetSlot(type, Py_tp_alloc));
    Ref self(allocate(type, 0));
    if (!self) return nullptr;
    options.log = log;
    options.log_ctx = Py_NewRef(logger);
    options.log_ctx_free = free_object;
    grape_db*& db = as_database(self.get())->db;
    grape_error error;
    if (without_gil([&] { return grape_open(path, &options, &db, &error); }) < 0)
        return raise(error);
    return self.release();
}

PyObject* close(PyObject* self, PyObject*) {
    DatabaseObject* const database = as_database(self);
    if (database->closed) Py_RETURN_NONE;
    grape_error error = GRAPE_ERROR_INIT;
    if (Callback::is_running()) {  // grape_close() would wait for the call that runs the callback.
        error.status = GRAPE_E_INVALID;
        std::snprintf(error.message, sizeof(error.message),
                      "close: not allowed in an embedder, a progress function or a log handler");
        return raise(error);
    }
    database->closed = true;
    if (without_gil([&] { return grape_close(database->db, &error); }) < 0) return raise(error);
    Py_RETURN_NONE;
}

int close_later(void* db) {
    without_gil([&] { return grape_close(static_cast<grape_db*>(db), nullptr); });
    return 0;
}

// Closes the database, unless this was done before.
void free_database(PyObject* self) {
    DatabaseObject* const database = as_database(self);
    if (!database->closed && Callback::is_running()) {
        Py_AddPendingCall(close_later, database->db);  // runs on the main thread
    } else if (!database->closed) {
        // Closing can log messages, and Python functions must not be called while an exception is
        // set.
        PyObject *type, *value, *trace;
        PyErr_Fetch(&type, &value, &trace);
        close_later(database->db);
        PyErr_Restore(type, value, trace);
    }
    PyTypeObject* const own_type = Py_TYPE(self);
    reinterpret_cast<freefunc>(PyType_GetSlot(own_type, Py_tp_free))(self);
    Py_DECREF(own_type);
}

PyObject* request(PyObject* self, PyObject* arguments) {
    Message message;
    PyObject* arrays = nullptr;
    if (!PyArg_ParseTuple(arguments, "O&y#O", read_u32, &message.encoding, &message.data,
                          &message.size, &arrays)) {
        return nullptr;
    }
    Blobs blobs;
    if (!blobs.take(arrays)) return nullptr;
    grape_buffer reply = GRAPE_BUFFER_INIT;
    grape_error error;
    const grape_status status = until_ctrl_c([&] {
        return grape_request(as_database(self)->db, message.encoding, message.data,
                             static_cast<size_t>(message.size), blobs.data(), blobs.size(), &reply,
                             &error);
    });
    if (PyErr_Occurred() != nullptr) return nullptr;  // from embed()
    return status < 0 ? raise(error) : make_buffer(reply).release();
}

PyObject* submit(PyObject* self, PyObject* arguments) {
    Message message;
    PyObject *arrays = nullptr, *done = nullptr;
    if (!PyArg_ParseTuple(arguments, "O&y#OO", read_u32, &message.encoding, &message.data,
                          &message.size, &arrays, &done)) {
        return nullptr;
    }
    auto job = std::make_unique<Job>();
    if (!job->blobs.take(arrays)) return nullptr;
    job->done = Ref::borrow(done);
    uint64_t ticket = 0;
    grape_error error;
    const grape_status status = without_gil([&] {
        const Blobs& blobs = job->blobs;
        return grape_submit(as_database(self)->db, message.encoding, message.data,
                            static_cast<size_t>(message.size), blobs.data(), blobs.size(), complete,
                            job.release(), free_job, &ticket, &error);
    });
    return status < 0 ? raise(error) : PyLong_FromUnsignedLongLong(ticket);
}

PyObject* search(PyObject* self, PyObject* const* arguments, Py_ssize_t count) {
    return run_search(as_database(self)->db, arguments, count);
}

PyObject* upsert_table(PyObject* self, PyObject* arguments) {
    return upsert_arrow(as_database(self)->db, arguments);
}

PyObject* cancel(PyObject* self, PyObject* argument) {
    uint64_t ticket = 0;
    if (read_u64(argument, &ticket) == 0) return nullptr;
    grape_error error;
    const auto call = [&] { return grape_interrupt(as_database(self)->db, ticket, &error); };
    if (without_gil(call) < 0) return raise(error);
    Py_RETURN_NONE;
}

PyObject* backup(PyObject* self, PyObject* arguments) {
    const char* path = nullptr;
    grape_backup_options options = GRAPE_BACKUP_OPTIONS_INIT;
    int one_file = 0;
    if (!PyArg_ParseTuple(arguments, "yzzOp", &path, &options.collection, &options.key,
                          &options.progress_ctx, &one_file)) {
        return nullptr;
    }
    if (one_file != 0) options.flags = GRAPE_BACKUP_ONE_FILE;
    options.progress = report_progress;
    grape_error error;
    const auto call = [&] { return grape_backup(as_database(self)->db, path, &options, &error); };
    const grape_status status = without_gil(call);
    if (PyErr_Occurred() != nullptr) return nullptr;  // from report_progress()
    if (status < 0) return raise(error);
    Py_RETURN_NONE;
}

PyObject* restore(PyObject* self, PyObject* arguments) {
    const char *source = nullptr, *options = nullptr;
    if (!PyArg_ParseTuple(arguments, "yy", &source, &options)) return nullptr;
    grape_buffer report = GRAPE_BUFFER_INIT;
    grape_error error;
    const auto call = [&] {
        return grape_restore(as_database(self)->db, source, options, &report, &error);
    };
    return without_gil(call) < 0 ? raise(error) : make_buffer(report).release();
}

PyObject* health(PyObject* self, PyObject*) {
    grape_buffer report = GRAPE_BUFFER_INIT;
    grape_error error;
    const auto call = [&] { return grape_health(as_database(self)->db, nullptr, &report, &error); };
    return without_gil(call) < 0 ? raise(error) : make_buffer(report).release();
}

PyObject* release_memory(PyObject* self, PyObject*) {
    grape_error error;
    if (without_gil([&] { return grape_release_memory(as_database(self)->db, &error); }) < 0)
        return raise(error);
    Py_RETURN_NONE;
}

PyObject* register_embedder(PyObject* self, PyObject* arguments) {
    const char* model = nullptr;
    PyObject* function = nullptr;
    if (!PyArg_ParseTuple(arguments, "sO", &model, &function)) return nullptr;
    void* const ctx = Py_NewRef(function);
    grape_error error;
    const grape_status status = without_gil([&] {
        return grape_register_embedder(as_database(self)->db, model, embed, ctx, free_object,
                                       &error);
    });
    if (status < 0) return raise(error);
    Py_RETURN_NONE;
}

PyObject* rest(PyObject* self, PyObject* arguments) {
    const char *method = nullptr, *path = nullptr, *query = nullptr, *body = nullptr;
    Py_ssize_t body_bytes = 0;
    if (!PyArg_ParseTuple(arguments, "syyy#", &method, &path, &query, &body, &body_bytes)) {
        return nullptr;
    }
    int32_t http_status = 0;
    grape_buffer reply = GRAPE_BUFFER_INIT;
    grape_error error;
    const grape_status status = until_ctrl_c([&] {
        return grape_rest(as_database(self)->db, method, path, query, body,
                          static_cast<size_t>(body_bytes), &http_status, &reply, &error);
    });
    if (PyErr_Occurred() != nullptr) {  // from embed()
        grape_buffer_release(&reply);
        return nullptr;
    }
    if (status < 0) return raise(error);
    PyObject* const result =
        Py_BuildValue("iy#", http_status, reply.data, static_cast<Py_ssize_t>(reply.size));
    grape_buffer_release(&reply);
    return result;
}

// Calls a method, and raises MemoryError if C++ has no memory.
template <PyObject* (*method)(PyObject*, PyObject*)>
PyObject* guard(PyObject* self, PyObject* arguments) {
    try {
        return method(self, arguments);
    } catch (const std::bad_alloc&) {
        return PyErr_NoMemory();
    }
}

PyMethodDef methods[] = {
    {"close", close, METH_NOARGS, nullptr},
    {"request", guard<request>, METH_VARARGS, nullptr},
    {"submit", guard<submit>, METH_VARARGS, nullptr},
    {"search", reinterpret_cast<PyCFunction>(reinterpret_cast<void (*)()>(search)), METH_FASTCALL,
     nullptr},
    {"upsert_arrow", upsert_table, METH_VARARGS, nullptr},
    {"cancel", cancel, METH_O, nullptr},
    {"backup", backup, METH_VARARGS, nullptr},
    {"restore", restore, METH_VARARGS, nullptr},
    {"health", health, METH_NOARGS, nullptr},
    {"release_memory", release_memory, METH_NOARGS, nullptr},
    {"register_embedder", register_embedder, METH_VARARGS, nullptr},
    {"rest", rest, METH_VARARGS, nullptr},
    {nullptr, nullptr, 0, nullptr},
};
PyType_Slot database_slots[] = {
    {Py_tp_new, reinterpret_cast<void*>(create)},
    {Py_tp_dealloc, reinterpret_cast<void*>(free_database)},
    {Py_tp_methods, methods},
    {0, nullptr},
};
PyType_Spec database_spec = {"grapedb._native.Database", sizeof(DatabaseObject), 0,
                             Py_TPFLAGS_DEFAULT, database_slots};

}  // namespace

bool add_database_type(PyObject* module) {
    const Ref type(PyType_FromSpec(&database_spec));
    return type && PyModule_AddType(module, reinterpret_cast<PyTypeObject*>(type.get())) == 0;
}

}  // namespace grape::python
