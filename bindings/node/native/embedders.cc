#include "embedders.h"

#include <algorithm>
#include <cstdio>
#include <memory>
#include <string>
#include <thread>
#include <vector>

#include "arguments.h"
#include "main_thread.h"

namespace grape::node {
namespace {

struct Embedder {
    MainThread* main;
    double connection;
    std::thread::id thread = std::this_thread::get_id();  // that of JavaScript
};

// Texts that JavaScript turns into vectors.
struct Embedding : Question {
    bool ask(napi_env env, MainThread& main) override {
        napi_value list = nullptr;
        napi_create_array_with_length(env, texts.size(), &list);
        for (uint32_t i = 0; i < texts.size(); i++) {
            napi_set_element(env, list, i, make_text(env, texts[i].data(), texts[i].size()));
        }
        napi_value is_query_value = nullptr;
        napi_get_boolean(env, is_query, &is_query_value);
        const napi_value arguments[] = {make_number(env, number()),
                                        make_number(env, connection),
                                        make_text(env, model.data(), model.size()),
                                        list,
                                        is_query_value,
                                        make_text(env, options.data(), options.size())};
        return main.call(env, Event::EMBED, std::size(arguments), arguments) != nullptr;
    }
    double connection = 0;
    std::string model;
    std::vector<std::string> texts;
    bool is_query = false;
    std::string options;
};

// `answer` is a Float32Array with one vector for each text, or a string that says what is wrong.
grape_status give_vectors(napi_env env, napi_value answer, size_t count, grape_vectors* vectors,
                          grape_error* error) {
    napi_typedarray_type type = napi_int8_array;
    size_t length = 0;
    void* data = nullptr;
    if (napi_get_typedarray_info(env, answer, &type, &length, &data, nullptr, nullptr) != napi_ok) {
        size_t size = 0;
        napi_get_value_string_utf8(env, answer, error->message, sizeof error->message, &size);
        return GRAPE_E_IO;
    }
    float* const out = grape_vectors_allocate(vectors, static_cast<uint32_t>(length / count));
    if (out == nullptr) return GRAPE_E_NOMEM;
    std::copy_n(static_cast<const float*>(data), length / count * count, out);
    return GRAPE_OK;
}

// Called by the library on the thread that runs the request.
grape_status embed(void* ctx, const grape_texts* texts, grape_vectors* vectors,
                   grape_error* error) {
    const auto* const embedder = static_cast<Embedder*>(ctx);
    if (std::this_thread::get_id() == embedder->thread) {  // It would wait for itself.
        std::snprintf(error->message, sizeof error->message, "searchSync() cannot call embedders");
        return GRAPE_E_UNSUPPORTED;
    }
    auto question = std::make_unique<Embedding>();
    question->connection = embedder->connection;
    question->model = texts->model;
    for (size_t i = 0; i < texts->count; i++) {
        question->texts.emplace_back(texts->texts[i].data, texts->texts[i].size);
    }
    question->is_query = texts->role == GRAPE_TEXT_QUERY;
    question->options = texts->options_json;
    return embedder->main->ask(std::move(question), [=](napi_env env, napi_value answer) {
        return give_vectors(env, answer, texts->count, vectors, error);
    });
}

}  // namespace

napi_value register_embedder(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    grape_db* const db = arguments.db(0);
    const std::string model = arguments.text(1);
    const double connection = arguments.number(2);
    if (!arguments.is_valid()) return nullptr;
    auto* const embedder = new Embedder{&MainThread::of(env), connection};
    const auto free_embedder = [](void* ctx) { delete static_cast<Embedder*>(ctx); };
    grape_error error;
    const grape_status status =
        grape_register_embedder(db, model.c_str(), embed, embedder, free_embedder, &error);
    return status < 0 ? make_failure(env, error) : nullptr;
}

}  // namespace grape::node
