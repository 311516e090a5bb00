#include "tools/grape/support/embedder.h"

#include <algorithm>

#include "tools/grape/support/failure.h"
#include "tools/grape/support/json.h"
#include "tools/grape/support/program.h"
#include "tools/grape/support/text.h"

namespace grape::cli::support {
namespace {

Failure failure(const std::string& what) {
    return Failure(Exit::invalid, cat("--embedder: ", what));
}

std::string run_embedder(const std::string& embedder, const std::vector<std::string>& texts,
                         const char* role) {
    const std::string input = cat("[", join(texts, ",", quote), "]\n");
    const std::optional<std::string> output =
        is_local_model(embedder)
            ? run_program(python_words(cat("the model ", embedder), {"embed", embedder, role}),
                          input)
            : run_in_shell(embedder, input);
    if (!output) throw failure(cat("the program failed: ", embedder));
    if (Json::or_null(*output).elements().size() != texts.size())
        throw failure("the program must print a JSON array with one vector for each text");
    return *output;
}

}  // namespace

bool is_local_model(const std::string& embedder) {
    return embedder == "local" || embedder.starts_with("local:");
}

std::string embed(const std::string& embedder, const std::string& text) {
    const std::string output = run_embedder(embedder, {text}, "query");
    return std::string(Json::of(output).elements()[0].raw());
}

std::vector<float> embed_passages(const std::string& embedder,
                                  const std::vector<std::string>& texts) {
    const base::Result<base::JsonValue> vectors =
        base::parse_json(run_embedder(embedder, texts, "passage"));
    if (!vectors.ok()) throw failure(vectors.status().message());
    std::vector<float> out;
    for (const base::JsonValue& vector : vectors->items()) {
        bool is_valid =
            !vector.items().empty() && vector.items().size() == vectors->items()[0].items().size();
        for (const base::JsonValue& each : vector.items()) {
            is_valid = is_valid && each.is_number();
            out.push_back(static_cast<float>(each.as_real()));
        }
        if (!is_valid) throw failure("the vectors must be arrays of numbers, with the same length");
    }
    return out;
}

std::vector<double> rerank(const std::string& reranker, const std::string& question,
                           const std::vector<std::string>& texts) {
    const std::string input =
        cat("{\"question\":", quote(question), ",\"texts\":[", join(texts, ",", quote), "]}\n");
    const std::optional<std::string> output =
        is_local_model(reranker)
            ? run_program(python_words(cat("the model ", reranker), {"rerank", reranker}), input)
            : run_in_shell(reranker, input);
    if (!output) throw Failure(Exit::invalid, cat("--rerank: the program failed: ", reranker));
    const base::Result<base::JsonValue> scores = base::parse_json(*output);
    if (!scores.ok() || scores->items().size() != texts.size() ||
        !std::ranges::all_of(scores->items(), &base::JsonValue::is_number)) {
        throw Failure(Exit::invalid,
                      "--rerank: the program must print a JSON array with one score for each text");
    }
    std::vector<double> out;
    for (const base::JsonValue& each : scores->items()) out.push_back(each.as_real());
    return out;
}

}  // namespace grape::cli::support
