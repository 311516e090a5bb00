// The commands `grape create`, `grape create-vector` and `grape delete-vector`.
#include <algorithm>

#include "tools/grape/commands/run.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/requests/vector_params.h"
#include "tools/grape/support/text.h"

namespace grape::cli::commands {
namespace {

using requests::Session;

bool is_one_of(const std::string& word, std::initializer_list<const char*> words) {
    return std::find(words.begin(), words.end(), word) != words.end();
}

// Parses the description of a vector, such as "image:512:dot:float16:cold". `argument` names it in
// error messages.
requests::NamedVectors::value_type named_vector(const syntax::Arguments& arguments,
                                                const std::string& argument,
                                                const std::string& spec) {
    const std::vector<std::string> parts = support::split(spec, ':');
    const std::string where = argument + " " + spec + ": ";
    if (parts.size() < 2) throw arguments.wrong(where + "expected NAME:DIM");
    const std::optional<uint64_t> dim = support::parse_number<uint64_t>(parts[1]);
    if (!dim) {
        throw arguments.wrong(where + "expected a number of dimensions, got '" + parts[1] + "'");
    }
    requests::VectorParams vector = {.dim = *dim};
    for (size_t i = 2; i < parts.size(); ++i) {
        const std::string part = support::lowered(parts[i]);
        if (is_one_of(part, {"cosine", "dot", "euclid", "l2", "manhattan", "hamming"})) {
            vector.distance = part;
        } else if (is_one_of(part, {"float32", "float16", "uint8", "int8", "turbo4", "turbo8",
                                    "turbo16"})) {
            vector.type = part;
        } else if (is_one_of(part, {"cached", "pinned", "cold"})) {
            vector.memory = part;
        } else {
            throw arguments.wrong(where + "'" + parts[i] +
                                  "' is not a distance, an element type or a memory placement");
        }
    }
    return {parts[0], vector};
}

requests::NamedVectors read_vectors(const syntax::Arguments& arguments) {
    const std::vector<std::string> named = arguments.list("vector");
    const std::optional<uint64_t> dim = arguments.number("dim");
    if (named.empty() == !dim.has_value()) {
        throw arguments.wrong("--dim or --vector: exactly one of them is required");
    }
    if (dim) {
        requests::VectorParams vector;
        vector.dim = *dim;
        vector.distance = arguments.text_or("distance", vector.distance);
        vector.type = arguments.text_or("type", vector.type);
        vector.memory = arguments.text_or("memory", vector.memory);
        return {{"", vector}};
    }
    for (const char* option : {"distance", "type", "memory"}) {
        if (arguments.has(option)) {
            throw arguments.wrong(
                "--" + std::string(option) +
                ": can only be used with --dim; with --vector, write NAME:DIM:...");
        }
    }
    requests::NamedVectors vectors;
    for (const std::string& spec : named)
        vectors.push_back(named_vector(arguments, "--vector", spec));
    return vectors;
}

}  // namespace

support::Exit run_create(const syntax::Arguments& arguments, support::Output& out) {
    const std::string vectors = requests::vectors_json(read_vectors(arguments));
    const std::string collection = arguments.text("COLLECTION");
    std::string members = "\"vectors\":" + vectors;
    if (const std::optional<double> recall = arguments.real("recall")) {
        if (!(*recall > 0 && *recall <= 1))
            throw arguments.wrong("--recall: must be above 0, and at most 1");
        members += support::cat(",\"recall\":", *recall);
    }
    if (arguments.has("vector-index")) {
        const std::string index = arguments.text("vector-index");
        if (index != "automatic" && index != "graph" && index != "partitions")
            throw arguments.wrong("--vector-index: must be automatic, graph or partitions");
        members += ",\"vector_index\":" + support::quote(index);
    }
    if (arguments.has("small")) members += ",\"small\":true";
    Session session(arguments, requests::Access::create);
    session.on_collection("create_collection", members);
    session.close();
    if (out.json()) {
        out.line("{\"created\":" + support::quote(collection) + "}");
    } else {
        out.line("created collection '" + collection + "' in " +
                 requests::database_name(arguments));
    }
    return support::Exit::ok;
}

support::Exit run_create_vector(const syntax::Arguments& arguments, support::Output& out) {
    const auto [name, params] = named_vector(arguments, "SPEC", arguments.text("SPEC"));
    Session session(arguments, requests::Access::write);
    session.on_collection(
        "create_vector_name",
        support::cat("\"vector_name\":", support::quote(name), ",\"dense\":", params.json()));
    session.close();
    out.line(out.json() ? "{\"created_vector\":" + support::quote(name) + "}"
                        : "created vector '" + name + "'");
    return support::Exit::ok;
}

support::Exit run_delete_vector(const syntax::Arguments& arguments, support::Output& out) {
    const std::string name = arguments.text("NAME");
    Session session(arguments, requests::Access::write);
    session.on_collection("delete_vector_name", "\"vector_name\":" + support::quote(name));
    session.close();
    out.line(out.json() ? "{\"deleted_vector\":" + support::quote(name) + "}"
                        : "deleted vector '" + name + "'");
    return support::Exit::ok;
}

}  // namespace grape::cli::commands
