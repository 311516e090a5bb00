#include "core/embed/documents.h"

#include <algorithm>
#include <cmath>
#include <functional>

#include "core/base/limits.h"
#include "core/embed/bm25_embedder.h"
#include "core/embed/for_each_text.h"
#include "core/request/bm25_options.h"
#include "core/request/validate.h"

namespace grape::embed {

using base::Result;
using base::Status;
using request::Document;

namespace {

std::string batch_key(const Document& document, Role role) {
    std::string key = role == Role::query ? "q" : "d";
    key += document.model;
    key += '\0';
    if (!document.options.members().empty()) base::JsonWriter(key).value(document.options);
    return key;
}

// The vectors come from a function of the program or from another process, so everything is checked
// that the decoder checks in vectors that are given as numbers.
struct Check {
    Status operator()(const request::VectorData& vector) const {
        GRAPE_TRY(request::check_dim(vector.dim, "dim"));
        return check_finite({static_cast<const float*>(vector.data), vector.dim});
    }
    Status operator()(const request::SparseData& vector) const {
        const std::vector<uint32_t>& indices = vector.indices;
        GRAPE_TRY(
            request::check_count(indices.size(), base::limits::sparse_elements_max, "indices"));
        const auto wrong = std::adjacent_find(indices.begin(), indices.end(), std::greater_equal());
        if (wrong != indices.end() || vector.values.size() != indices.size()) {
            return Status::make_invalid("returned a damaged sparse vector");
        }
        return check_finite(vector.values);
    }

    static Status check_finite(std::span<const float> values) {
        const bool finite = std::all_of(values.begin(), values.end(),
                                        [](float value) { return std::isfinite(value); });
        return finite ? Status() : Status::make_invalid("returned NaN or infinity");
    }
};

std::string describe(const Document& document) {
    return base::cat(document.field, ": model '", document.model, "'");
}

// Each point has the options, so that all shards learn them. Long ones would fill the log of a
// cluster, so only the first point gets them.
std::shared_ptr<const std::string> options_for_point(std::shared_ptr<const std::string>& options) {
    constexpr size_t kRepeatedBytesMax = 256;
    return options != nullptr && options->size() > kRepeatedBytesMax ? std::move(options) : options;
}

}  // namespace

Documents::Documents(request::RequestBody& body) {
    const auto visit = [this](auto& place, Role role, const std::string& collection,
                              const std::string& vector) {
        const auto* document = std::get_if<Document>(&place);
        if (document != nullptr) add(&place, *document, role, {collection, vector});
    };
    std::visit(PlaceVisitor<decltype(visit)>{visit}, body);
}

void Documents::add(std::variant<request::VectorInput*, request::Example*> place,
                    const Document& document, Role role, Target target) {
    Batch& batch = batches_[batch_key(document, role)];
    if (batch.model == nullptr) {
        batch.role = role;
        batch.model = std::make_shared<const std::string>(
            document.model == kBm25 ? request::kBm25Version2 : document.model);
    }
    const auto [found, is_new] = batch.vectors.emplace(document.text, vectors_);
    if (is_new) {
        batch.documents.push_back(&document);
        ++vectors_;
    }
    uses_.push_back({place, &batch, found->second, target});
}

bool Documents::has_only_models_of(const Models& models) const {
    return std::ranges::all_of(batches_, [&models](const auto& each) {
        return models.find(each.second.documents.front()->model) != nullptr;
    });
}

Result<std::vector<Vector>> Documents::embed(const Embedder* embedder, const Batch& batch,
                                             const base::JsonValue& options,
                                             const CheckStop& check_stop) {
    const Document& first = *batch.documents.front();
    if (embedder == nullptr) {
        return Status::make_invalid(first.field, ".model: no embedder is registered for '",
                                    first.model, "'");
    }
    Texts texts{first.model, batch.role, options, {}, check_stop};
    texts.texts.reserve(batch.documents.size());
    for (const Document* each : batch.documents) texts.texts.push_back(each->text);
    GRAPE_TRY(check_stop());
    Result<std::vector<Vector>> vectors = embedder->embed(texts);
    GRAPE_TRY(check_stop());  // a stopped embedder may return any error
    if (!vectors.ok()) return vectors.status().with_context(describe(first));
    if (vectors->size() != batch.documents.size()) {
        return Status::make_invalid(describe(first), " returned ", vectors->size(), " vectors for ",
                                    batch.documents.size(), " texts");
    }
    return vectors;
}

Result<std::vector<Vector>> Documents::embed(const Models& models,
                                             const CheckStop& check_stop) const {
    std::vector<Vector> out(vectors_);
    for (const auto& [key, batch] : batches_) {
        const Document& first = *batch.documents.front();
        GRAPE_ASSIGN(std::vector<Vector> vectors,
                     embed(models.find(first.model).get(), batch, first.options, check_stop));
        for (size_t i = 0; i < vectors.size(); ++i) {
            out[batch.vectors.at(batch.documents[i]->text)] = std::move(vectors[i]);
        }
    }
    return out;
}

// The Python package knows the warning by its first word.
Result<Documents::Bm25Plan> Documents::plan_bm25(const Use& use, const request::Bm25Texts& stored,
                                                 const Collections& collections,
                                                 const CheckStop& check_stop) {
    const Batch& batch = *use.batch;
    const base::JsonValue& given = batch.documents.front()->options;
    std::string given_text;
    base::JsonWriter(given_text).value(given);
    Bm25Plan plan{stored.has_first_tokens ? std::make_shared<const std::string>(kBm25)
                                          : batch.model};
    if (batch.role == Role::document && (stored.takes_options || !stored.options.empty()))
        plan.options =
            std::make_shared<const std::string>(stored.takes_options ? given_text : stored.options);
    std::optional<base::JsonValue> inherited;
    if (!stored.options.empty() && stored.options != given_text) {
        GRAPE_ASSIGN(base::JsonValue remembered, base::parse_json(stored.options));
        if (given.members().empty()) {
            inherited = std::move(remembered);
        } else if (!request::have_same_tokens(given, remembered)) {
            collections.warn(
                base::cat("options: give other tokens than those of vector '", use.target.second,
                          "' of collection '", use.target.first,
                          "', so searches can miss points; leave them out to use its own"));
        }
    }
    if (!stored.has_first_tokens && !inherited) return plan;
    const auto embedder = stored.has_first_tokens ? make_bm25_embedder(1) : make_bm25_embedder();
    GRAPE_ASSIGN(std::vector<Vector> vectors,
                 embed(embedder.get(), batch, inherited ? *inherited : given, check_stop));
    for (size_t i = 0; i < vectors.size(); ++i)
        plan.vectors[batch.vectors.at(batch.documents[i]->text)] = std::move(vectors[i]);
    return plan;
}

Status Documents::replace(const std::vector<Vector>& vectors, const Collections& collections,
                          const CheckStop& check_stop) {
    if (vectors.size() != vectors_) {
        return Status::make_invalid("request: ", vectors.size(), " vectors for ", vectors_,
                                    " texts");
    }
    for (const auto& [key, batch] : batches_) {
        for (const Document* each : batch.documents) {
            const Status valid = std::visit(Check(), vectors[batch.vectors.at(each->text)]);
            if (!valid.ok()) return valid.with_context(describe(*each));
        }
    }
    // All of this comes first, because the batches refer to the texts in the request.
    using Names = std::pair<std::string_view, std::string_view>;
    std::map<Names, request::Bm25Texts> stored;
    std::map<std::pair<const Batch*, Names>, Bm25Plan> plans;
    for (const Use& use : uses_) {
        const std::pair key(use.batch, Names(use.target));
        if (*use.batch->model != request::kBm25Version2 || plans.contains(key)) continue;
        const auto [known, is_new] = stored.try_emplace(key.second);
        if (is_new) {
            GRAPE_ASSIGN(known->second,
                         collections.bm25_texts(use.target.first, use.target.second));
        }
        GRAPE_ASSIGN(plans[key], plan_bm25(use, known->second, collections, check_stop));
    }
    for (const Use& use : uses_) {
        const auto found = plans.find({use.batch, Names(use.target)});
        Bm25Plan* const plan = found != plans.end() ? &found->second : nullptr;
        const auto put = [&](auto vector) {
            vector.model = plan != nullptr ? plan->model : use.batch->model;
            if constexpr (requires { vector.options; }) {
                if (plan != nullptr) vector.options = options_for_point(plan->options);
            }
            std::visit([&vector](auto* place) { *place = std::move(vector); }, use.place);
        };
        const bool is_own = plan != nullptr && !plan->vectors.empty();
        std::visit(put, is_own ? plan->vectors.at(use.vector) : vectors[use.vector]);
    }
    uses_.clear();
    return {};
}

}  // namespace grape::embed
