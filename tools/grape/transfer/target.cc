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

void warn_of_other_language(const syntax::Arguments& arguments, requests::Session& session,
                            const support::Output& out) {
    if (!arguments.has("language")) return;
    const std::string field = requests::path_of_key(arguments.text_or("text-field", "text"));
    const Json index = session.on_collection("get_collection")["payload_schema"][field];
    if (language_settings(index) == wanted_language_settings(arguments)) return;
    out.hint(cat("warning: --language: the collection '", arguments.text("COLLECTION"),
                 "' keeps its text index; `grape create-index --language` changes it"));
}

}  // namespace

void check_language(const syntax::Arguments& arguments) {
    if (!arguments.has("language")) return;
    if (!arguments.has("embedder")) throw arguments.wrong("--language: requires --embedder");
    wanted_language_settings(arguments);
}

void create_missing(const NewCollection& wanted, requests::Session& session) {
    const bool exists = session.on_collection("collection_exists")["exists"].boolean();
    // An existing collection must have the same vectors as an exported one.
    if (!exists || wanted.exported)
        session.on_collection("create_collection", cat(wanted.members, ",\"if_not_exists\":true"));
    std::vector<std::string> known;
    const Json info = session.on_collection("get_collection");
    for (const auto& [field, index] : info["payload_schema"].members()) known.push_back(field);
    for (const auto& [field, settings] : wanted.indexes) {
        if (std::ranges::count(known, field) != 0) continue;
        session.on_collection("create_field_index", cat("\"field_name\":", support::quote(field),
                                                        ",\"field_schema\":", settings));
    }
}

void check_options(const syntax::Arguments& arguments, const std::string& distance,
                   requests::Session& session, const support::Output& out) {
    warn_of_other_language(arguments, session, out);
    const Json vectors = session.on_collection("get_collection")["config"]["params"]["vectors"];
    std::vector<std::pair<std::string, Json>> named = vectors.members();
    if (vectors["size"].number() != 0) named = {{"", vectors}};
    std::string wanted = arguments.text_or("distance", distance);
    if (wanted == "l2") wanted = "euclid";
    const std::string embedder = arguments.text("embedder"),
                      collection = arguments.text("COLLECTION");
    for (const auto& [name, params] : named) {
        if (arguments.has("using") && name != arguments.text("using")) continue;
        const std::string own = support::lowered(params["distance"].text());
        if (own != wanted && arguments.has("distance")) {
            out.hint(cat("warning: --distance: ", wanted, ", but the collection '", collection,
                         "' has ", own, " and keeps it"));
        } else if (own != wanted && !wanted.empty()) {
            throw support::Failure(
                support::Exit::invalid,
                cat("the source has the distance ", wanted, ", but the collection '", collection,
                    "' has ", own, "; import into a new one, or use --distance ", own));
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
