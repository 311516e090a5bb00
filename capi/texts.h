// TextVectors: the vectors of the texts in a request. The process of the caller computes them,
// because its embedders exist only there. If another process runs the request and finds texts
// without vectors, it reports this instead, and run_with_texts() computes them and sends the
// request again with the vectors. Not thread-safe: belongs to one call.
#pragma once

#include <vector>

#include "capi/shared/session.h"
#include "core/base/memory_budget.h"
#include "core/embed/documents.h"
#include "core/engine/database.h"

namespace grape::capi {

struct TextVectors {
    const embed::Models* models = nullptr;  // null in another process than that of the caller
    std::vector<embed::Vector> vectors = {};
    bool are_missing = false;

    // Computes the vectors of the request's texts.
    base::Status compute(request::RequestBody& body);
    // Replaces the texts by their vectors. Returns false and sets `are_missing` if they have to be
    // computed in another process.
    base::Result<bool> fill(request::RequestBody& body, const engine::Database& database,
                            base::MemoryHold& memory);

    void arguments(shared::Writer& out) const;
    void arguments(shared::Reader& in);
    void results(auto& wire) { wire.number(are_missing); }
};

// Runs a call whose request can contain texts. The call has a member `texts`, and a function
// compute_vectors() that decodes the request in this process. The function returns false if the
// call has its result already.
template <typename Operation>
base::Status run_with_texts(shared::Session& session, const embed::Models& models,
                            Operation& operation, const std::atomic<bool>* cancelled = nullptr) {
    shared::Stopper stopper(session, cancelled);
    TextVectors& texts = operation.call.texts;
    texts.models = &models;
    GRAPE_TRY(session.run(operation, stopper));
    if (!texts.are_missing) return {};
    texts.are_missing = false;
    GRAPE_ASSIGN(const bool is_ready, operation.call.compute_vectors());
    return is_ready ? session.run(operation, stopper) : base::Status();
}

}  // namespace grape::capi
