// The steps of a Call that turn the texts of its request into vectors.
#include <algorithm>
#include <map>

#include "core/base/check.h"
#include "core/embed/for_each_text.h"
#include "net/server/call/call.h"

namespace grape::net::server::call {

using base::Code;
using base::Result;
using base::Status;

namespace {

// Returns null if the collection has no such dense vector.
const std::string* stored_model(const reply::CollectionInfo& info, const std::string& vector) {
    const auto& vectors = info.config.vectors;
    const auto found = std::ranges::find(vectors, vector, &request::VectorParams::name);
    return found == vectors.end() ? nullptr : &found->model;
}

}  // namespace

// The provider or a local model, for one request. While it works, the call does not count as
// running, so its pool starts other requests.
class Call::ProviderModel final : public embed::Embedder {
  public:
    ProviderModel(Call& call, uint64_t end_us, bool is_read, bool is_local = false)
        : call_(call), end_us_(end_us), is_read_(is_read), is_local_(is_local) {}

    Result<std::vector<embed::Vector>> embed(const embed::Texts& texts) const override {
        GRAPE_DCHECK(call_.place_ == Place::worker && call_.pool_ != nullptr);
        Services& services = call_.services_;
        // These outlast the pause, because the call has a thread until its next turn too.
        base::MemoryHold own_slot;
        base::MemoryHold slot(is_read_ ? services.provider_reads : services.provider_writes);
        base::MemoryBudget& all_bytes =
            is_read_ ? services.provider_read_bytes : services.provider_write_bytes;
        base::MemoryHold bytes(all_bytes);
        GRAPE_TRY(take_slot(call_.share_->provider_waits, "requests for a model", own_slot));
        if (!slot.grow(1, "").ok() ||
            !bytes.grow(std::min(call_.reserved_bytes_, all_bytes.bytes_max()), "").ok())
            return Status::make_busy("too many requests are waiting for a model; try again");
        const FairPool::Pause pause(*call_.pool_, call_.share_.get());
        if (is_local_) return services.local_models.embed(texts);
        return services.provider->embed(
            texts, {end_us_, [this] { return why_not_to_wait(); }, call_.retry_after_s_});
    }

  private:
    // A write that is committed long after its client has left could overwrite newer data.
    const char* why_not_to_wait() const {
        if (call_.services_.is_stopping) return "the server is stopping";
        return call_.exchange_->cancelled() ? "the client has left" : nullptr;
    }

    Call& call_;
    const uint64_t end_us_;
    const bool is_read_, is_local_;
};

Status Call::add_provider_models(embed::Models& models, uint64_t end_us, bool is_read) {
    if (services_.provider == nullptr) return {};
    const auto model = std::make_shared<const ProviderModel>(*this, end_us, is_read);
    const std::string& prefixed = services_.provider->prefixed_model();
    if (!prefixed.empty()) GRAPE_TRY(models.set(prefixed, model));
    return models.set(services_.settings.embedder_model, model);
}

// A handle with a URL runs local models itself, because this machine may lack their package.
bool Call::has_models_for(const embed::Documents& documents) {
    embed::Models models;
    return add_provider_models(models, 0, true).ok() && documents.has_only_models_of(models);
}

// Keeps a request that strict mode will refuse from using a model.
Status Call::check_strict_mode(const request::Request& request) {
    if (request.is_internal) return {};
    cluster_headers_.cancelled = &exchange_->cancelled();
    Status status = services_.cluster != nullptr
                        ? services_.cluster->check_with_texts(request, cluster_headers_)
                        : services_.database->check_allowed(request);
    const bool is_strict =
        status.code() == Code::limit || status.reason() == base::Reason::rate_limit;
    // Otherwise, the request would wait for an unavailable shard a second time.
    const bool is_unavailable = services_.cluster != nullptr && status.code() == Code::busy;
    return is_strict || is_unavailable ? status : Status();
}

// Gives texts the name of the model with prefixes, if their vector has that model or is new. Should
// the vector change meanwhile, the engine refuses the name. Also collects the local models.
Status Call::choose_models(request::Request& request, std::set<std::string>& local_names) {
    const std::string prefixed = services_.provider ? services_.provider->prefixed_model() : "";
    std::map<std::string, reply::CollectionInfo> infos;
    const auto choose = [&](request::Document& text, const std::string& collection,
                            const std::string& vector) -> Status {
        const bool is_provided = text.model == services_.settings.embedder_model;
        if (is_provided ? prefixed.empty() : !services_.local_models.has(text.model)) return {};
        if (!is_provided && text.model == LocalModels::default_model) {
            local_names.insert(text.model);
            return {};
        }
        const auto [info, is_new] = infos.try_emplace(collection);
        if (is_new) {
            ClusterHeaders headers;
            if (engine::is_read(request)) {
                headers.consistency = cluster_headers_.consistency;
                headers.session = cluster_headers_.session;
            }
            request::Request get = {request::GetCollection{collection}, {}};
            get.server_timeout_s = request.server_timeout_s;
            GRAPE_ASSIGN(reply::Reply reply, execute_as_is(get, headers));
            info->second = std::get<reply::CollectionInfo>(std::move(reply.body));
        }
        const std::string* const stored = stored_model(info->second, vector);
        if (is_provided) {
            // A vector without a model may have numbers that were computed without prefixes.
            const bool is_new_vector = stored && stored->empty() && info->second.points_count == 0;
            if (is_new_vector || (stored && *stored == prefixed)) text.model = prefixed;
            return {};
        }
        // Otherwise, each reader could make the server download and load all models.
        if (stored == nullptr || *stored != text.model) {
            return Status::make_invalid(text.field, ".model: the server runs '", text.model,
                                        "' only for a vector that has this model");
        }
        local_names.insert(text.model);
        return {};
    };
    return embed::for_each_text(request.body, choose);
}

// As without texts, a write continues after its client has left. But once a stopping server has
// closed its connections, it waits for no model.
Status Call::check_embedding(const request::Request& request, uint64_t end_us) const {
    if (exchange_->cancelled() && services_.is_stopping)
        return Status::make_busy("the server is stopping");
    if (outlives_client(request)) return {};
    if (end_us != UINT64_MAX && base::Clock::system().monotonic_us() >= end_us) {
        if (end_us == deadline_us_) return Status::make_cancelled("the deadline has passed");
        return Status::make_cancelled("the request took longer than its timeout of ",
                                      request.server_timeout_s, " s, waiting for its model");
    }
    const bool is_left = engine::is_read(request) && exchange_->cancelled();
    return is_left ? Status::make_cancelled("the request was cancelled") : Status();
}

Status Call::replace_texts(request::Request& request, uint64_t began_us) {
    const bool is_read = engine::is_read(request);
    uint64_t end_us = outlives_client(request) ? UINT64_MAX : deadline_us_.value_or(UINT64_MAX);
    if (is_read && request.server_timeout_s != 0 && request.server_timeout_s <= UINT32_MAX)
        end_us = std::min(end_us, began_us + request.server_timeout_s * 1'000'000);
    const embed::CheckStop check_stop = [&] { return check_embedding(request, end_us); };
    std::set<std::string> local_names;
    GRAPE_TRY(choose_models(request, local_names));
    embed::Models models;
    for (const std::string& each : local_names)
        GRAPE_TRY(
            models.set(each, std::make_shared<const ProviderModel>(*this, end_us, is_read, true)));
    GRAPE_TRY(add_provider_models(models, end_us, is_read));
    embed::Documents documents(request.body);
    GRAPE_ASSIGN(const std::vector<embed::Vector> vectors, documents.embed(models, check_stop));
    const auto texts = [this](const std::string& name, const std::string& vector) {
        return bm25_texts(name, vector);
    };
    const auto warn = [this](const std::string& text) { services_.database->warn_once(text); };
    return documents.replace(vectors, {texts, warn}, check_stop);
}

}  // namespace grape::net::server::call
