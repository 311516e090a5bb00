#include "tools/grape/transfer/point_maker.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <numeric>

#include "tools/grape/support/embedder.h"
#include "tools/grape/support/text.h"

namespace grape::cli::transfer {
namespace {

using base::JsonKind;
using support::cat;
using support::Json;

constexpr const char* kNumbersName = "\nid";  // of a column that no table has

support::Failure invalid(const auto&... what) {
    return {support::Exit::invalid, cat(what...)};
}

// If a field occurs twice, the last one wins, as in payloads.
const base::JsonText* field_of(const base::JsonParts& object, std::string_view name) {
    const base::JsonText* found = nullptr;
    for (const auto& part : object.parts) found = part.name == name ? &part.value : found;
    return found;
}

// Returns the bytes of {"float32": BASE64}, or nothing for other values.
std::optional<std::string> packed_floats(std::string_view json) {
    static constexpr auto kValues = [] {
        constexpr std::string_view kDigits =
            "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
        std::array<uint32_t, 256> values = {};
        values.fill(UINT32_MAX);
        for (uint32_t i = 0; i < kDigits.size(); ++i) values[static_cast<uint8_t>(kDigits[i])] = i;
        return values;
    }();
    constexpr std::string_view kStart = R"({"float32":")", kEnd = "\"}";
    if (!json.starts_with(kStart) || !json.ends_with(kEnd)) return std::nullopt;
    json = json.substr(kStart.size(), json.size() - kStart.size() - kEnd.size());
    while (json.ends_with('=')) json.remove_suffix(1);
    std::string bytes(json.size() / 4 * 3 + 3, '\0');
    uint32_t seen = 0;  // a wrong digit sets the highest bit
    const auto decode = [&seen](const char* in, char* out) {
        const auto at = [in](int i) { return kValues[static_cast<uint8_t>(in[i])]; };
        const uint32_t bits = at(0) << 18 | at(1) << 12 | at(2) << 6 | at(3);
        seen |= bits;
        out[0] = static_cast<char>(bits >> 16);
        out[1] = static_cast<char>(bits >> 8);
        out[2] = static_cast<char>(bits);
    };
    const size_t groups = json.size() / 4;
    char* const out = bytes.data();
    for (size_t i = 0; i < groups; ++i) decode(json.data() + i * 4, out + i * 3);
    decode(cat(json.substr(groups * 4), "AAAA").c_str(), out + groups * 3);
    bytes.resize(json.size() * 3 / 4);
    if (seen >> 31 != 0 || bytes.empty() || bytes.size() % sizeof(float) != 0) return std::nullopt;
    return bytes;
}

void end_object(std::string& out) {
    if (out.back() == ',') out.pop_back();
    out += '}';
}

}  // namespace

PointMaker::PointMaker(const input::ObjectReader& reader, const syntax::Arguments& arguments)
    : reader_(reader),
      id_field_(arguments.text_or(
          "id-field", reader.defaults().id_field.empty() ? "id" : reader.defaults().id_field)),
      vector_field_(arguments.text_or(
          "vector-field", arguments.has("text-field") ? "" : reader.defaults().vector_field)),
      text_field_(arguments.text("text-field")),
      using_(arguments.text("using")),
      embedder_(arguments.text("embedder")),
      is_dry_run_(arguments.has("dry-run")) {}

std::string PointMaker::row_of(size_t dim, size_t& number) {
    number = static_cast<size_t>(std::ranges::find(blobs_, dim, &Floats::dim) - blobs_.begin());
    if (number == blobs_.size()) blobs_.push_back({dim});
    return cat("{\"blob\":", number,
               ",\"row\":", dim == 0 ? texts_.size() : blobs_[number].values.size() / dim, "}");
}

std::string PointMaker::vector_json(const Json& given, bool may_have_names) {
    if (given.is(JsonKind::string))
        return reader_.converted(vector_field_.empty() ? "vector" : vector_field_, given.text(),
                                 input::CellType::vector);
    if (const std::optional<std::string> bytes = packed_floats(given.raw())) {
        size_t number = 0;
        const size_t dim = bytes->size() / sizeof(float);
        std::string row = row_of(dim, number);
        std::vector<float>& values = blobs_[number].values;
        values.resize(values.size() + dim);
        std::memcpy(&values[values.size() - dim], bytes->data(), bytes->size());
        return row;
    }
    if (!may_have_names || !given.raw().contains("{\"float32\":")) return std::string(given.raw());
    std::string out = "{";
    for (const auto& [name, each] : given.members())
        out += cat(support::quote(name), ":", vector_json(each, false), ",");
    end_object(out);
    return out;
}

std::string PointMaker::named(std::string vector) const {
    const bool has_names = vector.starts_with('{') && !vector.starts_with("{\"blob\":") &&
                           !vector.starts_with("{\"indices\":");
    if (using_.empty() || has_names) return vector;
    return cat("{", support::quote(using_), ":", vector, "}");
}

std::string PointMaker::given_vector(const base::JsonParts& object) const {
    if (const base::JsonText* field = field_of(object, vector_field_))
        return std::string(field->text);
    std::vector<std::pair<uint64_t, std::string_view>> numbered;
    for (const auto& [name, value] : object.parts) {
        if (const std::optional<uint64_t> number = input::element_in(vector_field_, name))
            numbered.emplace_back(*number, value.text);
    }
    std::ranges::sort(numbered);
    std::string elements;
    for (const auto& [number, text] : numbered) elements += cat(elements.empty() ? "[" : ",", text);
    if (elements.empty())
        throw missing_field(vector_field_, "is required by --vector-field", object);
    return elements + "]";
}

requests::NamedVectors PointMaker::vectors_of(const base::JsonParts& object) {
    if (!embedder_.empty()) return {{using_, {support::embed_passages(embedder_, {"a"}).size()}}};
    if (takes_points() && field_of(object, "vector") == nullptr) return {};
    const std::string given =
        takes_points() ? std::string(field_of(object, "vector")->text) : given_vector(object);
    const std::string json = vector_json(Json::of(given), true);
    const auto dim_of = [this](const Json& vector) {
        const std::optional<Json> blob = vector.find("blob");
        return blob && blob->number() < blobs_.size()
                   ? blobs_[static_cast<size_t>(blob->number())].dim
                   : vector.elements().size();
    };
    requests::NamedVectors out;
    const Json vectors = Json::of(json);
    const auto add = [&](const std::string& name, const Json& vector) {
        out.push_back({name, {dim_of(vector)}});
        out.back().second.is_sparse = vector.find("indices").has_value();
    };
    if (vectors.is(JsonKind::array) || vectors.find("blob") ||
        vectors["indices"].is(JsonKind::array)) {
        add(using_, vectors);
    } else {
        for (const auto& [name, each] : vectors.members()) add(name, each);
    }
    clear();
    return out;
}

// Omits `version`, which replies contain but requests do not allow.
void PointMaker::append_spelled(const base::JsonParts& object, bool has_id, bool is_exported,
                                std::string& out, Findings& findings) {
    const base::JsonText* vector = field_of(object, "vector");
    // Such a line comes from `grape scroll`, and would erase the vectors of an existing point.
    if (!is_exported && field_of(object, "version") != nullptr && vector == nullptr)
        throw invalid("vector: is missing; print the points with --vectors, or use grape export");
    if (has_id && field_of(object, id_field_) != nullptr)
        throw invalid("id: not allowed when the import numbers the points");
    if (!has_id && field_of(object, id_field_) == nullptr)
        throw missing_field(id_field_, "is required", object);
    if (vector == nullptr || vector->kind == JsonKind::null || vector->text == "{}")
        ++findings.without_vector;
    for (const auto& [name, value] : object.parts) {
        if (name == "version") continue;
        if (name == "payload") findings.note_kinds(Json(value));
        out += cat(support::quote(name == id_field_ ? "id" : name), ":");
        out += name == "vector" ? named(vector_json(Json(value), true)) : std::string(value.text);
        out += ',';
    }
    end_object(out);
}

// One field is the vector, one may be the id, and the others become the payload.
void PointMaker::append_made(const base::JsonParts& object, bool has_id, std::string& out,
                             Findings& findings) {
    if (!has_id) {
        const base::JsonText* id = field_of(object, id_field_);
        if (id == nullptr) throw missing_field(id_field_, "is required by --id-field", object);
        out += cat("\"id\":", id->text, ",");
    }
    std::string vector = "null";
    if (embedder_.empty()) {
        const base::JsonText* field = field_of(object, vector_field_);
        vector = field != nullptr ? vector_json(Json(*field), true) : given_vector(object);
    } else if (const base::JsonText* text = field_of(object, text_field_); text == nullptr) {
        throw missing_field(text_field_, "is required by --text-field", object);
    } else if (text->kind != JsonKind::null && !support::trimmed(Json(*text).text()).empty()) {
        size_t number = 0;
        vector = row_of(0, number);
        texts_.push_back(Json(*text).text());
    }
    findings.without_vector += vector == "null" ? 1 : 0;
    if (vector != "null") out += cat("\"vector\":", named(std::move(vector)), ",");
    std::string payload = "{";
    for (const auto& [name, value] : object.parts) {
        const bool is_vector = !vector_field_.empty() &&
                               (name == vector_field_ || input::element_in(vector_field_, name));
        if (is_vector || (!has_id && name == id_field_)) continue;
        if (value.kind == JsonKind::real && findings.rounded_field.empty() &&
            input::is_rounded(value.text))
            findings.rounded_field = name;
        payload += cat(support::quote(name), ":", value.text, ",");
    }
    end_object(payload);
    findings.note_kinds(Json({JsonKind::object, payload}));
    out += cat("\"payload\":", payload, "}");
}

void PointMaker::append(const base::JsonParts& object, std::optional<uint64_t> id, bool is_exported,
                        PointBatch& batch, Findings& findings) {
    batch.body += id ? cat("{\"id\":", *id, ",") : "{";
    takes_points() ? append_spelled(object, id.has_value(), is_exported, batch.body, findings)
                   : append_made(object, id.has_value(), batch.body, findings);
}

void PointMaker::take(const input::ArrowRows& rows, std::optional<uint64_t> first_id,
                      PointBatch& batch) {
    const auto count = static_cast<size_t>(rows.array.length),
               offset = static_cast<size_t>(rows.array.offset);
    batch.count = count;
    batch.rows = rows;
    batch.body =
        cat("\"id\":", support::quote(first_id ? kNumbersName : id_field_), ",\"vectors\":{",
            support::quote(using_), ":", support::quote(vector_field_), "}");
    if (!first_id) return;
    numbers_.ids.resize(offset + count);
    std::iota(numbers_.ids.data() + offset, numbers_.ids.data() + offset + count, *first_id);
    numbers_.buffers = {nullptr, numbers_.ids.data()};
    numbers_.column = rows;  // for its functions `release`
    ArrowSchema& schema = numbers_.column.schema;
    ArrowArray& array = numbers_.column.array;
    schema = {"L", kNumbersName, nullptr, 0, 0, nullptr, nullptr, schema.release, nullptr};
    array = {std::ssize(numbers_.ids),
             0,
             0,
             2,
             0,
             numbers_.buffers.data(),
             nullptr,
             nullptr,
             array.release,
             nullptr};
    numbers_.schemas.assign(rows.schema.children, rows.schema.children + rows.schema.n_children);
    numbers_.arrays.assign(rows.array.children, rows.array.children + rows.array.n_children);
    numbers_.schemas.push_back(&schema);
    numbers_.arrays.push_back(&array);
    batch.rows->schema.children = numbers_.schemas.data();
    batch.rows->array.children = numbers_.arrays.data();
    batch.rows->schema.n_children = ++batch.rows->array.n_children;
}

size_t PointMaker::blob_bytes() const {
    size_t bytes = 0;
    for (const Floats& each : blobs_) bytes += each.values.size() * sizeof(float);
    return bytes;
}

void PointMaker::finish(PointBatch& batch) {
    for (Floats& each : blobs_) {
        if (each.dim == 0 && is_dry_run_) continue;
        if (each.dim == 0) {
            each.values = support::embed_passages(embedder_, texts_);
            each.dim = each.values.size() / texts_.size();
        }
        batch.blobs.push_back({each.values.data(), each.values.size() / each.dim, 0, GRAPE_F32,
                               static_cast<uint32_t>(each.dim)});
    }
}

void PointMaker::clear() {
    blobs_.clear();
    texts_.clear();
}

}  // namespace grape::cli::transfer
