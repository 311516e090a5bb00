// Documents: the texts of a request that models turn into vectors. They are replaced by the vectors
// before the engine runs the request.
// Not thread-safe: belongs to one request.
#pragma once

#include <functional>
#include <map>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "core/embed/models.h"
#include "core/request/bm25_names.h"
#include "core/request/operations.h"

namespace grape::embed {

class Documents {
  public:
    // Finds the texts in points and in the examples of searches. `body` must outlive this object
    // and stay as it is until replace().
    explicit Documents(request::RequestBody& body);

    bool empty() const { return uses_.empty(); }
    bool has_only_models_of(const Models& models) const;
    // Computes the vectors. Equal texts are computed once, and each model is called once for the
    // points and once for the searches, unless they have different options.
    base::Result<std::vector<Vector>> embed(const Models& models,
                                            const CheckStop& check_stop) const;
    // The database of the request.
    struct Collections {
        std::function<base::Result<request::Bm25Texts>(const std::string& collection,
                                                       const std::string& vector)>
            bm25_texts;
        std::function<void(const std::string& message)> warn;
    };
    // Replaces the texts by the vectors that embed() has returned, perhaps in another process.
    // Texts for `bm25` are computed again if their vector has version 1 of tokens or remembers
    // options for them, which that process cannot know.
    base::Status replace(const std::vector<Vector>& vectors, const Collections& collections,
                         const CheckStop& check_stop);

  private:
    struct Batch {
        Role role = Role::document;
        request::ModelName model;
        std::unordered_map<std::string_view, size_t> vectors;  // the index of each text's vector
        std::vector<const request::Document*> documents;       // the first one with each text
    };
    using Target =
        std::pair<const std::string&, const std::string&>;  // the collection and the vector
    struct Use {
        std::variant<request::VectorInput*, request::Example*> place;
        const Batch* batch;
        size_t vector;
        Target target;
    };
    // What the texts of one batch become for one vector of a collection.
    struct Bm25Plan {
        request::ModelName model;
        std::shared_ptr<const std::string> options = nullptr;  // to be remembered
        std::map<size_t, Vector> vectors = {};                 // if they were computed again
    };

    void add(std::variant<request::VectorInput*, request::Example*> place,
             const request::Document& document, Role role, Target target);
    static base::Result<std::vector<Vector>> embed(const Embedder* embedder, const Batch& batch,
                                                   const base::JsonValue& options,
                                                   const CheckStop& check_stop);
    static base::Result<Bm25Plan> plan_bm25(const Use& use, const request::Bm25Texts& stored,
                                            const Collections& collections,
                                            const CheckStop& check_stop);

    std::map<std::string, Batch> batches_;  // by role, model and options
    std::vector<Use> uses_;
    size_t vectors_ = 0;
};

}  // namespace grape::embed
