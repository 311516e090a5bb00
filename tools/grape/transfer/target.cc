#include "tools/grape/transfer/target.h"

#include <algorithm>

#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/support/embedder.h"

namespace grape::cli::transfer {

using support::cat;
using support::Json;

namespace {

// Returns the settings of a text index that depend on its language.
std::string language_settings(const Json& index) {
    const Json params = index["params"];
    return cat(params["stemmer"].raw(), params["stopwords"].raw(), params["tokenizer"].raw());
}

// The library knows the languages, so this creates the index in memory.
std::string wanted_language_settings(const syntax::Arguments& arguments) {
    requests::Session session;
    session.request(requests::request_text("create_collection", "c",
                                           R"("vectors":{"size":1,"distance":"Dot"})"));
    try {
        session.request(requests::request_text(
            "create_field_index", "c",
            cat(R"("field_name":"text","field_schema":)", text_index_for(arguments))));
    } catch (const support::Failure& failure) {
        const std::string& message = failure.message();
        throw arguments.wrong(cat("--language:", message.substr(message.find(':') + 1)));
    }
    return language_settings(
        session.request(requests::request_text("get_collection", "c"))["payload_schema"]["text"]);
}

// `creates_indexes`: a missing text index is about to be created.
void check_index_language(const syntax::Arguments& arguments, const Json& info,
                          bool creates_indexes) {
    if (!arguments.has("language")) return;
    const std::string field = requests::path_of_key(arguments.text_or("text-field", "text"));
    const Json index = info["payload_schema"][field];
    if (creates_indexes && !index.is(base::JsonKind::object)) return;
    if (language_settings(index) == wanted_language_settings(arguments)) return;
    throw support::Failure(
        support::Exit::invalid,
        cat("--language: the collection '", arguments.text("COLLECTION"),
            "' has no text index of '", field, "' in this language; leave the option out, or run ",
            "`grape create-index --language` first"));
}

void check_vectors(const syntax::Arguments& arguments, const std::string& distance,
                   const Json& vectors) {
    std::vector<std::pair<std::string, Json>> named = vectors.members();
    if (vectors["size"].number() != 0) named = {{"", vectors}};
    std::string wanted = arguments.text_or("distance", distance);
    if (wanted == "l2") wanted = "euclid";
    const std::string embedder = arguments.text("embedder"),
                      collection = arguments.text("COLLECTION");
    for (const auto& [name, params] : named) {
        if (arguments.has("using") && name != arguments.text("using")) continue;
        const std::string own = support::lowered(params["distance"].text());
        if (own != wanted && !wanted.empty()) {
            const bool is_given = arguments.has("distance");
            throw support::Failure(
                support::Exit::invalid,
                cat(is_given ? "--distance: " : "the source has the distance ", wanted,
                    ", but the collection '", collection, "' has ", own,
                    "; import into a new one, or ",
                    is_given ? "leave the option out" : "use --distance " + own));
        }
        const Json model = params["model"];
        if (support::is_local_model(embedder) && model.is(base::JsonKind::string) &&
            model.text() != embedder) {
            throw support::Failure(support::Exit::invalid,
                                   cat("--embedder: ", embedder, ", but the collection '",
                                       collection, "' has the model ", model.text()));
        }
    }
}

}  // namespace

void check_language(const syntax::Arguments& arguments) {
    if (!arguments.has("language")) return;
    if (!arguments.has("embedder")) throw arguments.wrong("--language: requires --embedder");
    wanted_language_settings(arguments);
}

void prepare_collection(const syntax::Arguments& arguments,
                        const std::optional<NewCollection>& wanted, const std::string& distance,
                        requests::Session& session) {
    // An existing collection must have the same vectors as an exported one.
    if (wanted && (wanted->exported || !session.has_collection(arguments.text("COLLECTION"))))
        session.on_collection("create_collection", cat(wanted->members, ",\"if_not_exists\":true"));
    const Json info = session.on_collection("get_collection");
    check_vectors(arguments, distance, info["config"]["params"]["vectors"]);
    check_index_language(arguments, info, wanted.has_value());
    if (!wanted) return;
    std::vector<std::string> known;
    for (const auto& [field, index] : info["payload_schema"].members()) known.push_back(field);
    for (const auto& [field, settings] : wanted->indexes) {
        if (std::ranges::count(known, field) != 0) continue;
        session.on_collection("create_field_index", cat("\"field_name\":", support::quote(field),
                                                        ",\"field_schema\":", settings));
    }
}

// Large payloads can exceed the limit of a reply, which is no reason to refuse the import.
Findings stored_findings(requests::Session& session) {
    Findings out;
    try {
        const Json page =
            session.on_collection("scroll_points", "\"with_payload\":true,\"limit\":100");
        for (const Json& point : page["points"].elements()) out.note_kinds(point["payload"]);
    } catch (const support::Failure& failure) {
        if (failure.status() != GRAPE_E_LIMIT) throw;
    }
    return out;
}

}  // namespace grape::cli::transfer
