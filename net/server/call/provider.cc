#include "net/server/call/provider.h"

#include <algorithm>
#include <span>
#include <thread>

#include "core/http_client/client.h"

namespace grape::net::server::call {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

struct ProviderRules {
    std::string_view name, url, key_header;
    size_t texts_max;
};

constexpr std::string_view kBearer = "Authorization: Bearer ";
constexpr ProviderRules kProviders[] = {
    {"openai", "https://api.openai.com/v1", kBearer, 2048},
    {"azure", "", "api-key: ", 2048},
    {"gemini", "https://generativelanguage.googleapis.com/v1beta", "x-goog-api-key: ", 100},
    {"nvidia", "https://integrate.api.nvidia.com/v1", kBearer, 50},
    {"huggingface", "", kBearer, 32},
    {"ollama", "http://localhost:11434", kBearer, 64}};

Status pause_for(int64_t pause_ms, const embed::CheckStop& check_stop) {
    constexpr int64_t kStepMs = 50;
    for (; pause_ms > 0; pause_ms -= kStepMs) {
        std::this_thread::sleep_for(std::chrono::milliseconds(kStepMs));
        GRAPE_TRY(check_stop());
    }
    return {};
}

class Provider final : public embed::Embedder {
  public:
    Provider(const settings::Settings& settings, const ProviderRules& rules);

    Result<std::vector<embed::Vector>> embed(const embed::Texts& texts) const override;

  private:
    using Part = std::span<const std::string>;

    std::string request_for(Part texts, bool are_queries) const;
    http_client::Response post(const std::string& body, const embed::CheckStop& check_stop) const;
    Status read_vectors(const std::string& answer, size_t count,
                        std::vector<embed::Vector>& out) const;
    Status send(Part texts, const embed::Texts& call, std::vector<embed::Vector>& out) const;

    const settings::Settings& settings_;
    const ProviderRules& rules_;
    std::string url_;
    mutable http_client::Client client_;
};

Provider::Provider(const settings::Settings& settings, const ProviderRules& rules)
    : settings_(settings),
      rules_(rules),
      url_(settings.embedder_url.empty() ? rules.url : settings.embedder_url) {
    while (url_.ends_with('/')) url_.pop_back();
    if (rules.name == "azure") {
        url_ += base::cat("/openai/deployments/", settings.embedder_model,
                          "/embeddings?api-version=2024-10-21");
    } else if (rules.name == "gemini") {
        url_ += base::cat("/models/", settings.embedder_model, ":batchEmbedContents");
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
        for (const std::string& each : texts) {
            out.begin_object().key("model").value("models/" + settings_.embedder_model);
            out.key("taskType").value(are_queries ? "RETRIEVAL_QUERY" : "RETRIEVAL_DOCUMENT");
            if (dim != 0) out.key("outputDimensionality").value(dim);
            out.key("content").begin_object().key("parts").begin_array().begin_object();
            out.key("text").value(each).end_object().end_array().end_object().end_object();
        }
    } else {
        out.begin_object()
            .key("model")
            .value(settings_.embedder_model)
            .key("encoding_format")
            .value("float");
        if (dim != 0) out.key("dimensions").value(dim);
        if (rules_.name == "nvidia")
            out.key("input_type")
                .value(are_queries ? "query" : "passage")
                .key("truncate")
                .value("END");
        out.key("input").begin_array();
        for (const std::string& each : texts) out.value(each);
    }
    out.end_array().end_object();
    return body;
}

http_client::Response Provider::post(const std::string& body,
                                     const embed::CheckStop& check_stop) const {
    http_client::Request request = {"POST", url_, {"Content-Type: application/json"}, body};
    if (!settings_.embedder_key.empty())
        request.headers.push_back(base::cat(rules_.key_header, settings_.embedder_key));
    request.body_bytes_max = 256u << 20;
    request.waiting = [&](bool) { return check_stop(); };
    request.timeout_ms =
        static_cast<uint32_t>(std::min<uint64_t>(settings_.embedder_timeout_s * 1000, UINT32_MAX));
    return client_.send(request);
}

Status Provider::read_vectors(const std::string& answer, size_t count,
                              std::vector<embed::Vector>& out) const {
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
    for (const JsonValue* item : items) {
        const JsonValue* numbers = item->find(is_gemini ? "values" : "embedding");
        if (numbers == nullptr || numbers->items().empty() ||
            !std::ranges::all_of(numbers->items(), &JsonValue::is_number))
            return wrong;
        const auto floats = std::make_shared<std::vector<float>>();
        for (const JsonValue& each : numbers->items())
            floats->push_back(static_cast<float>(each.as_real()));
        out.emplace_back(request::VectorData{floats->data(), vector::Datatype::f32,
                                             static_cast<uint32_t>(floats->size()), floats});
    }
    return {};
}

// Clients see the errors. Providers repeat keys that they refuse, so only their complaints about a
// text are passed on.
Status Provider::send(Part texts, const embed::Texts& call, std::vector<embed::Vector>& out) const {
    constexpr int kRetries = 3;
    constexpr int64_t kPauseMs = 250, kPauseMsMax = 10'000;
    GRAPE_TRY(call.check_stop());
    const std::string body = request_for(texts, call.role == embed::Role::query);
    http_client::Response answer = post(body, call.check_stop);
    for (int i = 0; i < kRetries && (answer.is_network_failure || answer.status == 408 ||
                                     answer.status == 429 || answer.status >= 500);
         ++i) {
        const int64_t asked_ms = 1000 * std::min<int64_t>(answer.retry_after_s, kPauseMsMax / 1000);
        GRAPE_TRY(pause_for(std::max(kPauseMs << i, asked_ms), call.check_stop));
        answer = post(body, call.check_stop);
    }
    if (!answer.failure.ok())
        return Status::make_busy("the provider cannot be reached: ", answer.failure.message());
    if (answer.status == 200) return read_vectors(answer.body, texts.size(), out);
    if (answer.status != 400 && answer.status != 413 && answer.status != 422)
        return Status::make_busy("the provider has answered with the status ", answer.status);
    if (texts.size() > 1) {
        GRAPE_TRY(send(texts.first(texts.size() / 2), call, out));
        return send(texts.subspan(texts.size() / 2), call, out);
    }
    const std::string& key = settings_.embedder_key;
    const bool shows_key = !key.empty() && answer.body.find(key.substr(0, 4)) != std::string::npos;
    const auto start_of = [](std::string_view text, size_t size) {
        while (size != 0 && size < text.size() && (text[size] & 0xC0) == 0x80) --size;
        return std::string(text.substr(0, size));
    };
    return Status::make_invalid("the provider refuses a text of ", texts[0].size(), " bytes, '",
                                start_of(texts[0], 60), "', with the status ", answer.status,
                                shows_key ? "" : ": " + start_of(answer.body, 300));
}

// A text has at most as many tokens as bytes, and OpenAI takes 300,000 in a request.
Result<std::vector<embed::Vector>> Provider::embed(const embed::Texts& texts) const {
    constexpr size_t kBatchBytesMax = 300'000;
    const bool are_queries = texts.role == embed::Role::query;
    if (!texts.options.members().empty())
        return Status::make_unsupported("options: not supported by this model");
    std::vector<std::string> inputs;
    for (const std::string_view each : texts.texts) {
        if (each.find_first_not_of(" \t\r\n") == each.npos)
            return Status::make_invalid(
                "a text is empty, which providers refuse; leave out its vector");
        inputs.push_back(
            base::cat(are_queries ? settings_.query_prefix : settings_.document_prefix, each));
    }
    std::vector<embed::Vector> out;
    for (Part rest = inputs; !rest.empty();) {
        size_t count = 1;
        for (size_t bytes = rest[0].size(); count < std::min(rest.size(), rules_.texts_max);
             ++count) {
            bytes += rest[count].size();
            if (bytes > kBatchBytesMax) break;
        }
        GRAPE_TRY(send(rest.first(count), texts, out));
        rest = rest.subspan(count);
    }
    return out;
}

}  // namespace

Status add_provider(const settings::Settings& settings, embed::Models& models) {
    const ProviderRules* rules =
        std::ranges::find(kProviders, settings.embedder_provider, &ProviderRules::name);
    if (rules == std::end(kProviders)) {
        if (settings.embedder_model.empty()) return {};
        return Status::make_invalid("embedder.provider: is required with embedder.model");
    }
    if (settings.embedder_model.empty())
        return Status::make_invalid("embedder.model: is required with a provider");
    const std::string_view url = settings.embedder_url.empty() ? rules->url : settings.embedder_url;
    if (!url.starts_with("http://") && !url.starts_with("https://"))
        return Status::make_invalid("embedder.url: must begin with http:// or https://");
    GRAPE_TRY(http_client::check_header_value(settings.embedder_key, "embedder.api_key"));
    return models.set(settings.embedder_model, std::make_shared<const Provider>(settings, *rules));
}

}  // namespace grape::net::server::call
