#include "tools/grape/transfer/point_source.h"

#include <algorithm>
#include <charconv>

#include "tools/grape/requests/payload_fields.h"
#include "tools/grape/support/embedder.h"
#include "tools/grape/support/similar.h"

namespace grape::cli::transfer {
namespace {

// No column has this name, so none is taken for the vectors.
constexpr const char* kNoVectorField = "\n";

// Reads a number at the beginning of `text` and removes it from there.
bool take_number(std::string_view& text, uint64_t& number) {
    const auto end = std::from_chars(text.data(), text.data() + text.size(), number);
    if (end.ec != std::errc()) return false;
    text.remove_prefix(static_cast<size_t>(end.ptr - text.data()));
    return true;
}

// Replaces the byte offset in "JSON: byte 4711: what" by the input line that contains this byte.
std::string placed_byte(const PointSource& source, const PointBatch& batch, size_t body_offset,
                        const std::string& message) {
    std::string_view rest =
        std::string_view(message).substr(std::string_view("JSON: byte ").size());
    uint64_t byte = 0;
    if (!take_number(rest, byte) || byte < body_offset) return message;
    const auto behind =
        std::upper_bound(batch.starts.begin(), batch.starts.end(), byte - body_offset);
    if (behind == batch.starts.begin()) return message;
    const auto index = static_cast<size_t>(behind - batch.starts.begin()) - 1;
    return source.place(index, "batch.payloads") + std::string(rest);
}

}  // namespace

std::optional<uint64_t> first_id(const syntax::Arguments& arguments, bool has_ids) {
    const bool is_chosen = arguments.has_one_of({"id-field", "first-id", "append", "replace"});
    if (is_chosen ? arguments.has("id-field") : has_ids) return std::nullopt;
    return arguments.number("first-id").value_or(0);
}

input::ReadOptions read_options(const syntax::Arguments& arguments, input::FileFormat format) {
    input::ReadOptions options;
    options.id_field = arguments.text("id-field");
    options.vector_field = arguments.text("vector-field");
    options.text_field = arguments.text("text-field");
    options.kept = arguments.list("keep-column");
    options.dropped = arguments.list("drop-column");
    arguments.has_one_of({"no-quotes", "multiline"});
    options.has_quotes = !arguments.has("no-quotes");
    options.trusts_quotes = arguments.has("multiline");
    options.collection = arguments.text("COLLECTION");
    if (arguments.has("text-field") && format == input::FileFormat::csv)
        options.types[arguments.text("text-field")] = input::CellType::text;
    if (arguments.has("text-field") && format == input::FileFormat::table)
        options.vector_field = kNoVectorField;
    for (const std::string& each : arguments.list("type")) {
        const size_t equals = each.rfind('=');
        const auto type = input::type_named(support::lowered(each.substr(equals + 1)));
        if (equals == each.npos || !type)
            throw arguments.wrong(
                "--type: expected NAME=TYPE, with text, number, bool, json or decimal-comma");
        options.types[each.substr(0, equals)] = *type;
    }
    if (arguments.has("columns")) options.columns = support::split(arguments.text("columns"), ',');
    if (!arguments.has("delimiter")) return options;
    const std::string given = arguments.text("delimiter");
    if (given != "tab" && (given.size() != 1 || given == "\"" || given == "\n")) {
        throw arguments.wrong("--delimiter: expected a single character or `tab`");
    }
    options.delimiter = given == "tab" ? '\t' : given[0];
    return options;
}

std::unique_ptr<input::ObjectReader> open_payloads(const syntax::Arguments& arguments,
                                                   const std::string& other,
                                                   std::optional<uint64_t> rows) {
    const std::string path = arguments.text("payloads"), name = input::format_name(path);
    const input::FileFormat format =
        name == "txt" ? input::FileFormat::jsonl
                      : input::format_named(name).value_or(input::FileFormat::jsonl);
    if (input::has_only_vectors(format) || format == input::FileFormat::words)
        throw arguments.wrong("--payloads: " + path + " has vectors, not payloads");
    input::ReadOptions options = read_options(arguments, format);
    options.rows = rows;
    options.are_payloads = true;
    options.is_one_value = name == "json";
    options.vector_field = format == input::FileFormat::table ? kNoVectorField : "";
    std::unique_ptr<input::ObjectReader> reader = input::open_objects(path, format, options);
    const std::optional<uint64_t> payloads = reader->count();
    if (payloads && rows && payloads != rows)
        throw reader->file().wrong("has ", *payloads, " payloads, but ", other, " has ", *rows,
                                   " rows");
    return reader;
}

NewCollection collection_for(requests::NamedVectors vectors, const syntax::Arguments& arguments,
                             const std::string& distance) {
    const std::string embedder = arguments.text("embedder"),
                      field = arguments.text_or("text-field", "text");
    for (auto& [name, params] : vectors) {
        params.distance =
            arguments.text_or("distance", distance.empty() ? params.distance : distance);
        if (support::is_local_model(embedder)) params.model = embedder;
    }
    std::vector<std::string> sparse;
    for (const auto& [name, params] : vectors) {
        if (params.is_sparse) sparse.push_back(support::quote(name) + ":{}");
    }
    std::erase_if(vectors, [](const auto& each) { return each.second.is_sparse; });
    NewCollection out = {
        support::cat("\"vectors\":", vectors.empty() ? "{}" : requests::vectors_json(vectors)),
        false,
        {}};
    if (!sparse.empty())
        out.members += support::cat(",\"sparse_vectors\":{", support::join(sparse, ","), "}");
    if (embedder.empty()) return out;
    out.members += support::cat(",\"metadata\":{\"text_field\":", support::quote(field), "}");
    out.indexes.emplace_back(requests::path_of_key(field), text_index_for(arguments));
    return out;
}

std::string text_index_for(const syntax::Arguments& arguments) {
    std::string out = R"({"type":"text","scoring":true)";
    // A language chooses its own tokenizer. The default one cannot split Chinese, for example.
    if (!arguments.has("language")) return out + R"(,"tokenizer":"multilingual"})";
    return support::cat(out, ",\"language\":", support::quote(arguments.text("language")), "}");
}

support::Failure missing_field(const std::string& name, std::string_view what,
                               const base::JsonParts& object) {
    constexpr size_t kListedMax = 20;
    std::vector<std::string> names;
    for (const auto& part : object.parts) names.push_back(part.name);
    const std::string advice = support::did_you_mean(name, names);
    names.resize(std::min(names.size(), kListedMax));
    return {support::Exit::invalid,
            support::cat(name, ": ", what, names.empty() ? "" : ", but the fields are: ",
                         support::join(names, ", "), advice)};
}

std::string placed_message(const PointSource& source, const PointBatch& batch, size_t body_offset,
                           const support::Failure& failure) {
    const std::string& message = failure.message();
    if (failure.reason() == "invalid_json" && failure.field().empty())
        return placed_byte(source, batch, body_offset, message);
    const size_t open = failure.field().find('[');
    if (open == std::string::npos) return message;
    const std::string_view field = std::string_view(message).substr(0, open);
    if (field != "points" && field != "batch.ids" && field != "batch.payloads") return message;
    std::string_view rest = std::string_view(message).substr(open + 1);
    uint64_t index = 0;
    if (!take_number(rest, index) || !rest.starts_with("]") || index >= batch.count) return message;
    rest.remove_prefix(1);
    // "points[3].vector[1]: what" becomes "FILE: line 4: vector[1]: what".
    if (rest.starts_with(".")) rest.remove_prefix(1);
    const char* between = rest.starts_with(":") || rest.starts_with("[") ? "" : ": ";
    return source.place(static_cast<size_t>(index), field) + between + std::string(rest);
}

}  // namespace grape::cli::transfer
