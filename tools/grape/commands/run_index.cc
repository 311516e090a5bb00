// The commands `grape create-index` and `grape delete-index`.
#include "tools/grape/commands/run.h"
#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/similar.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::Session;
using support::cat;

bool has_only_dates(const std::string& field, Session& session) {
    const std::string key = cat("{\"key\":", support::quote(field));
    const support::Json others = session.on_collection(
        "scroll_points",
        cat("\"limit\":1,\"with_payload\":false,\"filter\":{\"must_not\":[", key,
            ",\"is_empty\":true},", key, ",\"range\":{\"gte\":\"0001-01-01\"}}]}"));
    return others["points"].elements().empty();
}

// Returns the type of index that fits the values of a field.
std::string fitting_type(const std::string& field, const std::string& old_type, Session& session) {
    const std::set<std::string> types = requests::index_types(field, session);
    if (types.empty()) {
        const std::string similar =
            support::did_you_mean(requests::first_key(field), requests::field_names(session));
        throw support::Failure(
            support::Exit::not_found,
            cat("FIELD: no point has the field '", field, "'",
                similar.empty() ? "; to index it before there are values, use --type" : similar));
    }
    if (types.count("object") != 0) {
        throw support::Failure(support::Exit::invalid,
                               cat("FIELD: '", field, "' contains objects; name a field in them, ",
                                   "for example source.title"));
    }
    if (types.size() > 1) {
        throw support::Failure(support::Exit::invalid, cat("--type: required, because '", field,
                                                           "' contains values of several types: ",
                                                           support::join(types, ", ")));
    }
    // A float index is exact for whole numbers too, and `order_by` then finds later fractions.
    if (types.contains("integer") && old_type != "integer") return "float";
    const bool dates = types.count("keyword") != 0 && has_only_dates(field, session);
    return dates ? "datetime" : *types.begin();
}

// Returns the options of a text index that its language does not set, each before a comma.
std::string other_options(const support::Json& settings) {
    std::string out;
    if (settings["type"].text() != "text") return out;
    for (const auto& [name, value] : settings.members()) {
        const bool is_set = name == "type" || name == "stemmer" || name == "stopwords" ||
                            name == "token_version" ||
                            (name == "tokenizer" && value.text() == "word");
        if (!is_set) out += cat(support::quote(name), ":", value.raw(), ",");
    }
    return out;
}

}  // namespace

support::Exit run_create_index(const syntax::Arguments& arguments, support::Output& out) {
    const std::string field = arguments.text("FIELD");
    Session session(arguments, requests::Access::write);
    const support::Json index = session.on_collection("get_collection")["payload_schema"][field];
    const bool exists = index.is(base::JsonKind::object) && !index["automatic"].boolean();
    const std::string old_type = exists ? index["data_type"].text() : "";
    // Values do not show whether they are meant as text or as UUIDs, so such an index stays.
    std::string type =
        arguments.text_or("type", old_type == "text" || old_type == "uuid" ? old_type : "");
    const std::string language = arguments.text_or("language", "");
    if (!language.empty()) {
        if (arguments.text_or("type", "text") != "text")
            throw support::Failure(support::Exit::usage, "--language: is only for --type text");
        type = "text";
        session.on_collection("create_field_index",
                              cat("\"field_name\":", support::quote(field), ",\"field_schema\":{",
                                  other_options(index["params"]), "\"type\":\"text\",\"language\":",
                                  support::quote(language), "}"));
    }
    if (type.empty()) type = fitting_type(field, old_type, session);
    // An existing index of this type keeps its options.
    if (type != old_type) {
        if (language.empty()) {
            session.on_collection("create_field_index",
                                  cat("\"field_name\":", support::quote(field),
                                      ",\"field_schema\":", support::quote(type)));
        }
        if (exists) out.hint(cat("replaced the index of type ", old_type));
    }
    session.close();
    out.line(out.json() ? cat("{\"indexed\":", support::quote(field), ",\"type\":\"", type, "\"}")
                        : cat("indexed '", field, "' as ", type));
    return support::Exit::ok;
}

support::Exit run_delete_index(const syntax::Arguments& arguments, support::Output& out) {
    const std::string field = arguments.text("FIELD");
    Session session(arguments, requests::Access::write);
    session.on_collection("delete_field_index", "\"field_name\":" + support::quote(field));
    session.close();
    out.line(out.json() ? "{\"deleted_index\":" + support::quote(field) + "}"
                        : "deleted the index of '" + field + "'");
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
