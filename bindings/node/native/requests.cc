#include "requests.h"

#include <cstring>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "arguments.h"
#include "main_thread.h"
#include "points.h"
#include "search.h"

namespace grape::node {
namespace {

// The forms of replies, as in native.ts.
enum class Form { JSON, POINTS, HITS };

napi_value copy_to_array_buffer(napi_env env, const void* data, size_t size) {
    napi_value result = nullptr;
    void* copy = nullptr;
    if (napi_create_arraybuffer(env, size, &copy, &result) == napi_ok)
        std::memcpy(copy, data, size);
    return result;
}

// Returns the reply as an ArrayBuffer that releases it.
napi_value make_array_buffer(napi_env env, grape_buffer reply) {
    auto* const owner = new grape_buffer(reply);
    const auto release = [](napi_env, void*, void* data) {
        auto* const buffer = static_cast<grape_buffer*>(data);
        grape_buffer_release(buffer);
        delete buffer;
    };
    napi_value result = nullptr;
    // JavaScript may write to the vectors: they belong to the program.
    const napi_status status = napi_create_external_arraybuffer(
        env, const_cast<char*>(reply.data), reply.size, release, owner, &result);
    if (status == napi_ok) return result;
    // Electron does not allow buffers with memory of other owners.
    result = copy_to_array_buffer(env, reply.data, reply.size);
    release(env, nullptr, owner);
    return result;
}

// A request, and then its result.
class Request : public Task {
  public:
    Request(MainThread& main, double job, Form form) : main_(main), job_(job), form_(form) {}
    ~Request() override { grape_buffer_release(&reply_); }

    // Called by the library on one of its threads.
    static void complete(void* ctx, grape_status, grape_buffer* reply, const grape_error* error) {
        std::unique_ptr<Request> self(static_cast<Request*>(ctx));
        self->error_ = *error;
        self->reply_ = std::exchange(*reply, grape_buffer{});
        MainThread& main = self->main_;
        main.post(std::move(self));
    }

    void run(napi_env env) override {
        main_.end_request(env);
        report(env);
    }

    // Runs the request on this thread.
    void execute(napi_env env, grape_db* db, uint32_t encoding, const std::string& message,
                 const std::vector<grape_blob>& blobs) {
        (void)!grape_request(db, encoding, message.data(), message.size(), blobs.data(),
                             blobs.size(), &reply_, &error_);
        report(env);
    }

  private:
    void report(napi_env env) {
        const napi_value none = make_undefined(env);
        napi_value arguments[] = {make_number(env, job_), none, none, none};
        if (error_.status < 0) {
            arguments[1] = make_failure(env, error_);
        } else if (form_ == Form::JSON) {
            arguments[2] = make_text(env, reply_.data, reply_.size);
        } else if (form_ == Form::HITS) {
            std::vector<double> table;
            const std::string json = read_hits(reply_, table);
            arguments[2] = make_text(env, json.data(), json.size());
            arguments[3] = copy_to_array_buffer(env, table.data(), table.size() * sizeof(double));
        } else {
            const PointsText points = read_points(reply_);
            arguments[2] = make_text(env, points.json.data(), points.json.size());
            if (points.has_vectors) {
                arguments[3] = make_array_buffer(env, std::exchange(reply_, grape_buffer{}));
            }
        }
        main_.call(env, Event::DONE, std::size(arguments), arguments);
    }

    MainThread& main_;
    const double job_;
    const Form form_;
    grape_error error_ = GRAPE_ERROR_INIT;
    grape_buffer reply_ = GRAPE_BUFFER_INIT;
};

uint32_t element_type(napi_typedarray_type type) {
    switch (type) {
        case napi_float32_array:
            return GRAPE_F32;
        case napi_uint16_array:
            return GRAPE_F16;
        case napi_uint8_array:
            return GRAPE_U8;
        case napi_int8_array:
            return GRAPE_I8;
        case napi_biguint64_array:
            return GRAPE_U64;
        default:
            return 0;
    }
}

// Describes the memory of typed arrays. `dims` contains the number of elements in a row of each.
std::vector<grape_blob> read_blobs(napi_env env, napi_value arrays, napi_value dims) {
    uint32_t count = 0;
    napi_get_array_length(env, arrays, &count);
    std::vector<grape_blob> blobs(count);
    for (uint32_t i = 0; i < count; i++) {
        napi_value array = nullptr, dim = nullptr;
        napi_get_element(env, arrays, i, &array);
        napi_get_element(env, dims, i, &dim);
        napi_typedarray_type type = napi_int8_array;
        size_t length = 0;
        void* data = nullptr;
        napi_get_typedarray_info(env, array, &type, &length, &data, nullptr, nullptr);
        napi_get_value_uint32(env, dim, &blobs[i].dim);
        blobs[i].data = data;
        blobs[i].type = element_type(type);
        blobs[i].rows = blobs[i].dim == 0 ? 0 : length / blobs[i].dim;
    }
    return blobs;
}

}  // namespace

napi_value submit(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    grape_db* const db = arguments.db(0);
    const double job = arguments.number(1);
    const auto form = static_cast<Form>(arguments.u32(2));
    const std::vector<grape_blob> blobs = read_blobs(env, arguments[3], arguments[4]);
    const bool is_plain = arguments.optional_number(5).has_value();
    const std::string message =
        is_plain ? encode_search(arguments, 5, blobs.at(0).rows) : arguments.text(5);
    if (!arguments.is_valid()) return nullptr;
    const uint32_t encoding = is_plain             ? GRAPE_FLATBUFFERS
                              : form == Form::JSON ? GRAPE_JSON
                                                   : GRAPE_MIXED;

    MainThread& main = MainThread::of(env);
    if (job == 0) {
        Request(main, job, form).execute(env, db, encoding, message, blobs);
        return nullptr;
    }
    auto request = std::make_unique<Request>(main, job, form);
    uint64_t ticket = 0;
    grape_error error;
    const grape_status status =
        grape_submit(db, encoding, message.data(), message.size(), blobs.data(), blobs.size(),
                     Request::complete, request.get(), nullptr, &ticket, &error);
    if (status < 0) return make_failure(env, error);
    (void)request.release();  // complete() owns it now
    main.begin_request(env);
    return make_number(env, static_cast<double>(ticket));
}

napi_value cancel(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    grape_db* const db = arguments.db(0);
    const uint64_t ticket = arguments.u64(1);
    if (arguments.is_valid()) grape_interrupt(db, ticket, nullptr);
    return nullptr;
}

}  // namespace grape::node
