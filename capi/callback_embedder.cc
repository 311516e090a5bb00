#include "capi/callback_embedder.h"

#include <cstring>
#include <limits>
#include <memory>
#include <string>

#include "capi/guard.h"
#include "core/request/validate.h"

using grape::base::Result;
using grape::base::Status;

// The output of one call of an embedder.
struct grape_vectors {
    size_t count = 0;
    uint32_t dim = 0;
    std::shared_ptr<std::vector<float>> values = {};
    Status failed = {};
};

namespace grape::capi {
namespace {

// The status that the caller's function has returned, with its message.
Status failure(grape_status status, const grape_error& error) {
    const bool is_known = status <= GRAPE_E_INVALID && status >= GRAPE_E_KEY;
    const std::string_view message(error.message, strnlen(error.message, sizeof(error.message)));
    return Status(is_known ? static_cast<base::Code>(status) : base::Code::io,
                  message.empty() ? "failed" : std::string(message));
}

std::vector<embed::Vector> split(const grape_vectors& vectors) {
    std::vector<embed::Vector> out;
    out.reserve(vectors.count);
    for (size_t i = 0; i < vectors.count; ++i) {
        request::VectorData vector;
        vector.data = vectors.values->data() + i * vectors.dim;
        vector.dim = vectors.dim;
        vector.owned = vectors.values;
        out.emplace_back(std::move(vector));
    }
    return out;
}

}  // namespace

Result<std::vector<embed::Vector>> CallbackEmbedder::embed(const embed::Texts& texts) const {
    std::vector<grape_text> list;
    list.reserve(texts.texts.size());
    for (const std::string_view text : texts.texts) list.push_back({text.data(), text.size()});
    std::string options;
    base::JsonWriter(options).value(texts.options);
    const grape_texts given{
        list.data(), list.size(), texts.model.c_str(), options.c_str(),
        texts.role == embed::Role::query ? GRAPE_TEXT_QUERY : GRAPE_TEXT_DOCUMENT};
    grape_vectors out{list.size()};
    grape_error error = GRAPE_ERROR_INIT;
    const grape_status status = function_(context_.get(), &given, &out, &error);
    GRAPE_TRY(out.failed);
    if (status != GRAPE_OK) return failure(status, error);
    if (out.values == nullptr) return Status::make_invalid("returned no vectors");
    return split(out);
}

}  // namespace grape::capi

// The numbers are NaN at first, so that vectors that were not filled in are refused.
float* grape_vectors_allocate(grape_vectors* vectors, uint32_t dim) noexcept {
    constexpr float kUnset = std::numeric_limits<float>::quiet_NaN();
    if (vectors == nullptr) return nullptr;
    const grape_status status = grape::capi::guard(nullptr, [&]() -> Status {
        vectors->failed = grape::request::check_dim(dim, "dim");
        GRAPE_TRY(vectors->failed);
        vectors->values = std::make_shared<std::vector<float>>(vectors->count * dim, kUnset);
        vectors->dim = dim;
        return {};
    });
    return status == GRAPE_OK ? vectors->values->data() : nullptr;
}
