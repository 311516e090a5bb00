#include "net/server/call/provider.h"

#include <algorithm>
#include <thread>

#include "core/base/check.h"
#include "core/base/clock.h"
#include "core/request/bm25_names.h"

namespace grape::net::server::call {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

constexpr int kTransientRetries = 3;
// For searches and for writes each. Every request in progress needs a connection.
constexpr uint32_t kSendingMax = 64;
constexpr std::chrono::milliseconds kProviderStep(50);

size_t batch_size_of(std::span<const std::string* const> texts, size_t count_max) {
    size_t count = 1;
    for (size_t bytes = texts[0]->size(); count < std::min(texts.size(), count_max); ++count) {
        bytes += texts[count]->size();
        if (bytes > size_t{rules::kBatchBytesMax}) break;
    }
    return count;
}

}  // namespace

// The failures since the last batch of a call has succeeded.
struct Provider::Attempts {
    int transient = 0, limited = 0;
    int64_t paused_ms = 0;
    uint64_t successes = 0;  // of the provider, at the last rate limit
    bool has_waited_as_told = false;
};

// The right to send a request.
class Provider::Turn {
  public:
    Turn(Provider& provider, embed::Role role)
        : provider_(provider), role_(static_cast<size_t>(role)) {}
    ~Turn() {
        if (!is_taken_) return;
        const base::MutexLock lock(provider_.mutex_);
        --provider_.sending_[role_];
        provider_.has_turn_[role_].notify_one();
    }
    Turn(const Turn&) = delete;
    Turn& operator=(const Turn&) = delete;

    // Waits for a short time.
    bool try_to_take() {
        const base::MutexLock lock(provider_.mutex_);
        if (provider_.sending_[role_] == kSendingMax)
            provider_.has_turn_[role_].wait_for(provider_.mutex_, kProviderStep);
        is_taken_ = provider_.sending_[role_] < kSendingMax;
        if (is_taken_) ++provider_.sending_[role_];
        return is_taken_;
    }

  private:
    Provider& provider_;
    const size_t role_;
    bool is_taken_ = false;
};

Result<std::unique_ptr<Provider>> Provider::make(const settings::Settings& settings) {
    const rules::Provider* found =
        std::ranges::find(rules::kProviders, settings.embedder_provider, &rules::Provider::name);
    if (found == std::end(rules::kProviders)) {
        if (settings.embedder_model.empty()) return std::unique_ptr<Provider>();
        return Status::make_invalid("embedder.provider: is required with embedder.model");
    }
    if (settings.embedder_model.empty())
        return Status::make_invalid("embedder.model: is required with a provider");
    if (request::without_version(settings.embedder_model) == request::kBm25)
        return Status::make_invalid("embedder.model: '", settings.embedder_model, "' is built in");
    const std::string_view url = settings.embedder_url.empty() ? found->url : settings.embedder_url;
    if (!url.starts_with("http://") && !url.starts_with("https://"))
        return Status::make_invalid("embedder.url: must begin with http:// or https://");
    GRAPE_TRY(http_client::check_header_value(settings.embedder_key, "embedder.api_key"));
    return std::make_unique<Provider>(settings, *found);
}

Provider::Provider(const settings::Settings& settings, const rules::Provider& rules)
    : settings_(settings),
      rules_(rules),
      model_(settings.embedder_model),
      url_(settings.embedder_url.empty() ? rules.url : settings.embedder_url) {
    while (url_.ends_with('/')) url_.pop_back();
    if (rules.name == "azure") {
        url_ += base::cat("/openai/deployments/", model_,
                          "/embeddings?api-version=", rules::kAzureApiVersion);
    } else if (rules.name == "gemini") {
        if (model_.starts_with("models/")) model_.erase(0, model_.find('/') + 1);
        url_ += base::cat("/models/", model_, ":batchEmbedContents");
        if (model_.starts_with(rules::kPrefixedGemini) && settings.query_prefix.empty() &&
            settings.document_prefix.empty())
            prefixed_model_ = base::cat(settings.embedder_model, rules::kPrefixedSuffix);
    } else {
        const bool is_root =
            (rules.name == "huggingface" || rules.name == "ollama") && !url_.ends_with("/v1");
        url_ += is_root ? "/v1/embeddings" : "/embeddings";
    }
}

std::string Provider::request_for(Part texts, bool are_queries) const {
    std::string body;
    base::JsonWriter out(body);
    const uint64_t dim = settings_.embedder_dimensions;
    if (rules_.name == "gemini") {
        out.begin_object().key("requests").begin_array();
        for (const std::string* each : texts) {
            out.begin_object().key("model").value("models/" + model_);
            out.key("taskType").value(are_queries ? "RETRIEVAL_QUERY" : "RETRIEVAL_DOCUMENT");
            if (dim != 0) out.key("outputDimensionality").value(dim);
            out.key("content").begin_object().key("parts").begin_array().begin_object();
            out.key("text").value(*each).end_object().end_array().end_object().end_object();
        }
    } else {
        out.begin_object().key("model").value(model_).key("encoding_format").value("float");
        if (dim != 0) out.key("dimensions").value(dim);
        if (rules_.name == "nvidia")
            out.key("input_type")
                .value(are_queries ? "query" : "passage")
                .key("truncate")
                .value("END");
        out.key("input").begin_array();
        for (const std::string* each : texts) out.value(*each);
    }
    out.end_array().end_object();
    return body;
}

http_client::Response Provider::post(Part texts, const embed::Texts& call, WaitHeaders& headers) {
    const uint64_t timeout_us = settings_.embedder_timeout_s * 1'000'000;
    const uint64_t began_us = base::Clock::system().monotonic_us();
    const uint64_t successes = successes_;
    Turn turn(*this, call.role);
    while (!turn.try_to_take()) {
        if (Status stopped = call.check_stop(); !stopped.ok()) return {std::move(stopped)};
        if (successes_ == successes && base::Clock::system().monotonic_us() > began_us + timeout_us)
            return {Status::make_io("it has not answered earlier requests"), true};
    }
    const std::string body = request_for(texts, call.role == embed::Role::query);
    http_client::Request request = {"POST", url_, {"Content-Type: application/json"}, body};
    if (!settings_.embedder_key.empty()) {
        request.headers.push_back(
            base::cat(rules_.key_header, rules_.key_header == "Authorization" ? ": Bearer " : ": ",
                      settings_.embedder_key));
    }
    request.header_sink = [&](auto name, auto value) { headers.add(name, value); };
    request.body_bytes_max = rules::kAnswerBytesMax;
    request.waiting = [&](bool) { return call.check_stop(); };
    request.timeout_ms = static_cast<uint32_t>(std::min<uint64_t>(timeout_us / 1000, UINT32_MAX));
    return client_.send(request);
}

Status Provider::read_vectors(const std::string& answer, size_t count,
                              std::vector<request::VectorData>& out) const {
    const bool is_gemini = rules_.name == "gemini";
    const Result<JsonValue> tree = base::parse_json(answer);
    const JsonValue* list = tree.ok() ? tree->find(is_gemini ? "embeddings" : "data") : nullptr;
    Status wrong = Status::make_busy("the provider has not returned ", count, " vectors");
    if (list == nullptr || list->items().size() != count) return wrong;
    std::vector<const JsonValue*> items;
    for (const JsonValue& each : list->items()) items.push_back(&each);
    std::ranges::stable_sort(items, {}, [](const JsonValue* each) {
        return each->find("index") != nullptr ? each->find("index")->as_unsigned() : 0;
    });
    std::vector<request::VectorData> vectors;
    for (const JsonValue* item : items) {
        const JsonValue* numbers = item->find(is_gemini ? "values" : "embedding");
        if (numbers == nullptr || numbers->items().empty() ||
            !std::ranges::all_of(numbers->items(), &JsonValue::is_number))
            return wrong;
        const auto floats = std::make_shared<std::vector<float>>();
        floats->reserve(numbers->items().size());
        for (const JsonValue& each : numbers->items())
            floats->push_back(static_cast<float>(each.as_real()));
        vectors.push_back(request::VectorData{floats->data(), vector::Datatype::f32,
                                              static_cast<uint32_t>(floats->size()), floats});
    }
    out.insert(out.end(), vectors.begin(), vectors.end());
    return {};
}

std::string Provider::describe(const http_client::Response& response) const {
    if (!response.failure.ok())
        return base::cat("the provider cannot be reached: ", response.failure.message());
    const std::string explanation = explanation_of(response.body, settings_.embedder_key);
    return base::cat("the provider has answered with the status ", response.status,
                     explanation.empty() ? "" : ": ", explanation);
}

Status Provider::pause_after(const http_client::Response& response, const ProviderAnswer& answer,
                             const embed::Texts& call, const Caller& caller, Attempts& attempts) {
    using enum ProviderAnswer::Kind;
    const auto give_up = [&](const auto&... reason) {
        caller.retry_after_s = (std::max<int64_t>(answer.wait_ms, 0) + 999) / 1000;
        return Status(base::Code::busy, base::cat(describe(response), reason...));
    };
    if (answer.kind == quota)
        return give_up(" (a quota is used up, so a short wait will not help)");
    if (answer.kind == permanent) {
        // The operator can replace a key, or pay. But a missing model must not look like an outage.
        const bool may_pass =
            !response.failure.ok() || (response.status >= 400 && response.status <= 403);
        return may_pass ? give_up() : Status(base::Code::invalid, describe(response));
    }
    int& count = answer.kind == limited ? attempts.limited : attempts.transient;
    if (count == (answer.kind == limited ? rules::kLimitedRetries : kTransientRetries))
        return give_up(" (after ", count + 1, " attempts)");
    const int64_t own_ms = std::min(rules::kFirstPauseMs << count++, rules::kPauseMsMax);
    const bool is_as_told = answer.kind == transient && answer.wait_ms >= 0;
    const int64_t pause_ms = is_as_told ? answer.wait_ms : std::max(answer.wait_ms, own_ms);
    const base::Clock& clock = base::Clock::system();
    const uint64_t until_us = clock.monotonic_us() + static_cast<uint64_t>(pause_ms) * 1000;
    attempts.paused_ms += pause_ms;
    if (attempts.paused_ms > rules::kBatchPausesMsMax || until_us >= caller.end_us)
        return give_up(" (the request cannot wait ", (pause_ms + 999) / 1000, " s more)");
    while (clock.monotonic_us() < until_us) {
        GRAPE_TRY(call.check_stop());
        if (const char* reason = caller.why_not_to_wait()) return give_up(" (", reason, ")");
        std::this_thread::sleep_for(kProviderStep);
    }
    return {};
}

Status Provider::send(Part texts, const embed::Texts& call, const Caller& caller,
                      std::vector<request::VectorData>& out) {
    using enum ProviderAnswer::Kind;
    Attempts attempts;
    for (size_t count_max = rules_.texts_max; !texts.empty();) {
        GRAPE_TRY(call.check_stop());
        const Part batch = texts.first(batch_size_of(texts, count_max));
        WaitHeaders headers;
        const http_client::Response response = post(batch, call, headers);
        if (response.failure.ok() && response.status == 200) {
            GRAPE_TRY(read_vectors(response.body, batch.size(), out));
            ++successes_;
            texts = texts.subspan(batch.size());
            attempts = {};
            continue;
        }
        GRAPE_TRY(call.check_stop());
        const ProviderAnswer answer = judge_answer(response, headers);
        if (answer.kind == refused && batch.size() == 1) {
            return Status::make_invalid("the provider refuses a text of ", batch[0]->size(),
                                        " bytes, '", start_of_text(*batch[0], 60),
                                        "', with the status ", response.status, ": ",
                                        explanation_of(response.body, settings_.embedder_key));
        }
        bool is_too_large = answer.kind == refused;
        if (answer.kind == limited) {
            // If other calls have succeeded meanwhile, they have used up the limit. If not, a batch
            // that fails again after the named wait may exceed the limit by itself.
            const uint64_t successes = successes_;
            const bool is_alone = std::exchange(attempts.successes, successes) == successes;
            if (!is_alone) attempts.limited = 0;
            is_too_large =
                std::exchange(attempts.has_waited_as_told, answer.wait_ms > 0) && is_alone;
        }
        if (is_too_large) count_max = (batch.size() + 1) / 2;
        if (answer.kind != refused)
            GRAPE_TRY(pause_after(response, answer, call, caller, attempts));
    }
    return call.check_stop();  // the caller would discard the vectors
}

Result<std::vector<embed::Vector>> Provider::embed(const embed::Texts& texts,
                                                   const Caller& caller) {
    if (!texts.options.members().empty())
        return Status::make_unsupported("options: not supported by this model");
    const bool are_queries = texts.role == embed::Role::query;
    std::string_view prefix = are_queries ? settings_.query_prefix : settings_.document_prefix;
    if (texts.model == prefixed_model_)
        prefix = are_queries ? rules::kGeminiQueryPrefix : rules::kGeminiDocumentPrefix;
    std::vector<std::string> inputs;
    for (const std::string_view each : texts.texts) {
        if (each.find_first_not_of(" \t\r\n") == each.npos)
            return Status::make_invalid(
                "a text is empty, which providers refuse; leave out its vector");
        inputs.push_back(base::cat(prefix, each));
    }
    std::vector<std::optional<request::VectorData>> vectors(inputs.size());
    std::vector<const std::string*> missing;
    const bool has_kept = !kept_.empty();
    for (size_t i = 0; i < inputs.size(); ++i) {
        if (has_kept) vectors[i] = kept_.take(texts.role, inputs[i]);
        if (!vectors[i]) missing.push_back(&inputs[i]);
    }
    std::vector<request::VectorData> computed;
    const Status sent = send(missing, texts, caller, computed);
    GRAPE_DCHECK(sent.ok() ? computed.size() == missing.size() : computed.size() <= missing.size());
    for (size_t i = 0; i < computed.size(); ++i)
        vectors[static_cast<size_t>(missing[i] - inputs.data())] = std::move(computed[i]);
    if (!sent.ok()) {
        for (size_t i = 0; i < inputs.size(); ++i) {
            if (vectors[i]) kept_.keep(texts.role, inputs[i], *vectors[i]);
        }
        return sent;
    }
    std::vector<embed::Vector> out;
    out.reserve(vectors.size());
    for (std::optional<request::VectorData>& each : vectors) out.emplace_back(*std::move(each));
    return out;
}

}  // namespace grape::net::server::call
