#include "tools/grape/requests/search_query.h"

#include <algorithm>

#include "tools/grape/input/standard_input.h"
#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/embedder.h"
#include "tools/grape/support/program.h"
#include "tools/grape/support/text.h"

namespace grape::cli::requests {
namespace {

using support::cat;
using support::Exit;
using support::Failure;

// How many points each part of a search by words and vectors finds at least.
constexpr uint64_t kCandidates = 100;

SearchQuery by_vector(const syntax::Arguments& arguments) {
    std::string text = arguments.text("vector");
    if (text == "-") text = input::read_standard_input();
    if (text.find(',') != text.npos && text.find_first_of("[{") == text.npos)
        text = cat("[", text, "]");
    const base::Result<base::JsonParts> read = base::split_json(text);
    if (!read.ok()) {
        throw Failure(Exit::invalid, cat("--vector: ", read.status().message(),
                                         "; expected a JSON array of numbers"));
    }
    const base::JsonKind kind = read->value.kind;
    if (kind != base::JsonKind::array && kind != base::JsonKind::object) {
        throw Failure(Exit::invalid, "--vector: expected a JSON array of numbers");
    }
    SearchQuery query;
    query.vector = std::move(text);
    return query;
}

SearchQuery by_row(const syntax::Arguments& arguments) {
    const std::string path = arguments.text("file");
    SearchQuery query;
    query.file = std::make_unique<input::VectorFile>(path, input::file_format(path, ""));
    const uint64_t row = arguments.number("row").value_or(0);
    if (row >= query.file->rows()) {
        throw Failure(Exit::invalid, cat("--row: ", row, " is out of range; ", path, " has ",
                                         query.file->rows(), " rows, numbered from 0"));
    }
    query.vector = "{\"blob\":0}";
    query.blobs = {query.file->read(row, 1)};
    return query;
}

// Returns the vector of --text if the collection has a model of the Python package, and otherwise
// null.
std::string vector_by_own_model(const syntax::Arguments& arguments, Session& session) {
    support::Json params = session.on_collection("get_collection")["config"]["params"]["vectors"];
    if (arguments.has("using")) params = params[arguments.text("using")];
    const std::string model = params["model"].text();
    const bool is_usable = support::is_local_model(model) && support::has_python() &&
                           (!arguments.has("field") || arguments.has("weight"));
    return is_usable ? support::embed(model, arguments.text("text")) : "null";
}

}  // namespace

std::string params_member(const syntax::Arguments& arguments) {
    if (const std::optional<double> recall = arguments.real("recall")) {
        if (arguments.has("exact") || arguments.has("ef")) {
            throw arguments.wrong("--recall: not allowed with --exact or --ef");
        }
        return cat(",\"params\":{\"recall\":", *recall, "}");
    }
    const std::optional<uint64_t> ef = arguments.number("ef");
    if (!arguments.has_one_of({"exact", "ef"})) return "";
    if (!ef) return ",\"params\":{\"exact\":true}";
    return cat(",\"params\":{\"hnsw_ef\":", *ef, "}");
}

std::string field_to_rank(const syntax::Arguments& arguments, bool has_meaning, Session& session) {
    const std::string collection = arguments.text("COLLECTION"), field = arguments.text("field");
    const support::Json info = session.on_collection("get_collection");
    std::vector<std::string> fields;
    for (const auto& [name, index] : info["payload_schema"].members()) {
        if (index["data_type"].text() == "text") fields.push_back(name);
    }
    const std::string known = path_of_key(info["config"]["metadata"]["text_field"].text());
    if (field.empty() && std::ranges::count(fields, known) != 0) return known;
    if (field.empty() && fields.size() == 1) return fields[0];
    if (field.empty() && fields.empty() && has_meaning) return "";
    if (field.empty() && !fields.empty()) {
        throw Failure(Exit::invalid,
                      cat("--field: required, because several fields have a text index: ",
                          support::join(fields, ", ")));
    }
    if (std::find(fields.begin(), fields.end(), field) != fields.end()) return field;
    throw Failure(Exit::invalid,
                  cat(field.empty() ? "--text: no payload field has a text index"
                                    : cat("--field: '", field, "' has no text index"),
                      "; create one with: grape create-index ", database_name(arguments), " ",
                      collection, " ", field.empty() ? "FIELD" : field, " --type text"));
}

bool has_query(const syntax::Arguments& arguments) {
    return arguments.has("vector") || arguments.has("id") || arguments.has("file") ||
           arguments.has("text");
}

SearchQuery read_query(const syntax::Arguments& arguments) {
    const int vectors =
        int{arguments.has("vector")} + int{arguments.has("id")} + int{arguments.has("file")};
    if (vectors > 1) {
        throw arguments.wrong("--vector, --id and --file: only one of them is allowed");
    }
    if (!has_query(arguments)) {
        throw arguments.wrong("--text, --vector, --id or --file: at least one of them is required");
    }
    if (arguments.has("row") && !arguments.has("file")) {
        throw arguments.wrong("--row: requires --file");
    }
    for (const char* option : {"field", "embedder", "weight", "typos"}) {
        if (!arguments.has(option) || arguments.has("text")) continue;
        throw arguments.wrong(cat("--", option, ": requires --text"));
    }
    for (const char* option : {"embedder", "weight"}) {
        if (!arguments.has(option) || vectors == 0) continue;
        throw arguments.wrong(cat("--", option, ": not allowed with --vector, --id or --file"));
    }
    for (const char* option : {"exact", "ef", "recall"}) {
        if (!arguments.has(option) || vectors > 0 || arguments.has("embedder")) continue;
        throw arguments.wrong(cat("--", option, ": requires --vector, --id, --file or --embedder"));
    }
    if (arguments.has("vector")) return by_vector(arguments);
    if (arguments.has("file")) return by_row(arguments);
    SearchQuery query;
    if (arguments.has("id")) query.vector = id_json(arguments.text("id"));
    if (arguments.has("embedder")) {
        query.vector = support::embed(arguments.text("embedder"), arguments.text("text"));
    }
    return query;
}

std::string query_members(const syntax::Arguments& arguments, const SearchQuery& query,
                          Session& session, std::optional<uint64_t> other_limit) {
    const uint64_t limit = other_limit.value_or(arguments.number("limit").value_or(10));
    const std::string limit_member = cat(",\"limit\":", limit);
    const std::string vector = query.vector == "null" && arguments.has("text")
                                   ? vector_by_own_model(arguments, session)
                                   : query.vector;
    std::string settings = params_member(arguments);
    if (arguments.has("using")) {
        settings += cat(",\"using\":", support::quote(arguments.text("using")));
    }
    const std::string by_vector = cat("\"query\":", vector, settings);
    if (!arguments.has("text")) return by_vector + limit_member;
    const bool is_question = arguments.has("embedder") || vector != query.vector;
    const std::string field = field_to_rank(arguments, is_question, session);
    if (arguments.has("weight") && (!is_question || field.empty()))
        throw arguments.wrong("--weight: requires a model and a text index");
    if (arguments.has("typos") && field.empty())
        throw arguments.wrong("--typos: requires a text index");
    if (field.empty()) return by_vector + limit_member;
    const std::string words = cat(support::quote(arguments.text("text")),
                                  arguments.has("typos") ? ",\"typos\":true" : "");
    if (is_question) {
        return cat("\"query\":{\"ask\":{\"text\":", words, ",\"vector\":", vector,
                   ",\"field\":", support::quote(field),
                   ",\"weight\":", arguments.real("weight").value_or(1), "}}", settings,
                   limit_member);
    }
    const std::string by_words =
        cat("\"query\":{\"text\":{\"query\":", words, "}},\"using\":", support::quote(field));
    if (vector == "null") return by_words + limit_member;
    const uint64_t candidates = std::max(limit, kCandidates);
    const std::string each = cat(",\"limit\":", candidates, ",\"expand\":true}");
    return cat("\"query\":{\"fusion\":\"rrf\"},\"prefetch\":[{", by_vector, each, ",{", by_words,
               each, "]", limit_member);
}

}  // namespace grape::cli::requests
