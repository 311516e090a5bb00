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
    // Both are null in another process than that of the caller.
    const embed::Models* models = nullptr;
    shared::Stopper* stopper = nullptr;
    std::vector<embed::Vector> vectors = {};
    bool are_missing = false;
    base::Status stopped = {};  // why the work on the texts has ended early

    // Computes the vectors of the request's texts.
    base::Status compute(request::Request& request);
    // Replaces the texts by their vectors, unless the runner will. Returns false and sets
    // `are_missing` if they have to be computed in another process.
    base::Result<bool> fill(request::Request& request, shared::Runner& runner,
                            base::MemoryHold& memory);

    void arguments(shared::Writer& out) const;
    void arguments(shared::Reader& in);
    void results(auto& wire) { wire.number(are_missing); }

  private:
    embed::CheckStop check_stop_for(const request::Request& request);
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
    texts.stopper = &stopper;
    // REST makes a response of the error.
    const auto run = [&] {
        const base::Status status = session.run(operation, stopper);
        return texts.stopped.ok() ? status : texts.stopped;
    };
    GRAPE_TRY(run());
    if (!texts.are_missing) return {};
    texts.are_missing = false;
    GRAPE_ASSIGN(const bool is_ready, operation.call.compute_vectors());
    return is_ready ? run() : texts.stopped;
}

}  // namespace grape::capi
