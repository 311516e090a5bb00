#include "capi/texts.h"

#include <memory>
#include <utility>

namespace grape::capi {

using base::Result;
using base::Status;

namespace {

uint64_t bytes_of(const embed::Vector& vector) {
    const auto* sparse = std::get_if<request::SparseData>(&vector);
    if (sparse != nullptr) return sparse->values.size() * (sizeof(float) + sizeof(uint32_t));
    return std::get<request::VectorData>(vector).dim * sizeof(float);
}

}  // namespace

embed::CheckStop TextVectors::check_stop_for(const request::Request& request) {
    if (stopper == nullptr) return [] { return Status(); };
    if (engine::is_read(request)) {
        stopper->stop_at_closing();
        stopper->stop_after(request.timeout_s);
    }
    return [this] {
        Status status = stopper->check();
        if (!stopper->is_late()) stopped = status;  // a timeout is an answer, also in REST
        return status;
    };
}

Status TextVectors::compute(request::Request& request) {
    GRAPE_ASSIGN(vectors, embed::Documents(request.body).embed(*models, check_stop_for(request)));
    return {};
}

Result<bool> TextVectors::fill(request::Request& request, shared::Runner& runner,
                               base::MemoryHold& memory) {
    embed::Documents documents(request.body);
    if (documents.empty()) return true;
    const embed::CheckStop check_stop = check_stop_for(request);
    if (vectors.empty()) {
        if (models == nullptr) {
            are_missing = !runner.computes(documents);
            return !are_missing;
        }
        GRAPE_ASSIGN(vectors, documents.embed(*models, check_stop));
        uint64_t bytes = 0;
        for (const embed::Vector& each : vectors) bytes += bytes_of(each);
        GRAPE_TRY(memory.grow(bytes, "vectors of texts"));
    }
    const embed::Documents::Collections collections = {
        [&](const std::string& name, const std::string& vector) {
            return runner.bm25_texts(name, vector);
        },
        [&](const std::string& message) { runner.warn_once(message); }};
    GRAPE_TRY(documents.replace(vectors, collections, check_stop));
    return true;
}

// A dense vector is sent without indices.
void TextVectors::arguments(shared::Writer& out) const {
    out.number<uint64_t>(vectors.size());
    for (const embed::Vector& each : vectors) {
        const auto* sparse = std::get_if<request::SparseData>(&each);
        out.number(sparse != nullptr);
        if (sparse != nullptr) {
            out.list(sparse->indices);
            out.list(sparse->values);
        } else {
            const auto& dense = std::get<request::VectorData>(each);
            out.number<uint64_t>(dense.dim);
            out.array(static_cast<const float*>(dense.data), dense.dim);
        }
    }
}

void TextVectors::arguments(shared::Reader& in) {
    uint64_t count = 0;
    in.number(count);
    // Each vector has at least 16 bytes, so a wrong count ends at the end of the message.
    for (uint64_t i = 0; in.ok() && i < count; ++i) {
        bool is_sparse = false;
        in.number(is_sparse);
        if (is_sparse) {
            request::SparseData sparse;
            in.list(sparse.indices);
            in.list(sparse.values);
            if (sparse.indices.size() != sparse.values.size()) in.fail();
            vectors.emplace_back(std::move(sparse));
        } else {
            auto values = std::make_shared<std::vector<float>>();
            in.list(*values);
            request::VectorData dense;
            dense.data = values->data();
            dense.dim = static_cast<uint32_t>(values->size());
            dense.owned = std::move(values);
            vectors.emplace_back(std::move(dense));
        }
    }
}

}  // namespace grape::capi
