// grape_read_arrow(): builds a batch from the JSON reply of a request.
#include "capi/arrow/table_builder.h"
#include "capi/buffer.h"
#include "capi/guard.h"

namespace grape::capi::arrow {

using base::JsonKind;
using base::JsonValue;
using base::Result;
using base::Status;

namespace {

const JsonValue& member_of(const JsonValue& object, std::string_view name) {
    static const JsonValue kNull;
    const JsonValue* found = object.find(name);
    return found != nullptr ? *found : kNull;
}

// Adds a column for each vector of the collection, and returns their names.
std::vector<std::string> add_vector_columns(const JsonValue& info, Builder& table) {
    const JsonValue& params = member_of(member_of(info, "config"), "params");
    std::vector<std::string> names;
    const auto add = [&](const std::string& name, const JsonValue& settings) {
        const bool is_dense =
            settings.find("size") && member_of(settings, "multivector_config").is(JsonKind::null);
        table.children.emplace_back(name.empty() ? "vector" : "vector." + name,
                                    is_dense ? "+L" : "U");
        names.push_back(name);
    };
    const JsonValue& dense = member_of(params, "vectors");
    if (member_of(dense, "size").is_number()) {
        add("", dense);
    } else {
        for (const auto& [name, settings] : dense.members()) add(name, settings);
    }
    for (const auto& [name, settings] : member_of(params, "sparse_vectors").members())
        add(name, settings);
    return names;
}

Builder table_of(const JsonValue& points, const JsonValue& info) {
    Builder table("", "+s");
    table.children = {{"id", "L"}, {"text_id", "U"}, {"score", "f"}, {"payload", "U"}};
    const std::vector<std::string> names = add_vector_columns(info, table);
    for (const JsonValue& point : points.items()) {
        table.add(&point);
        const JsonValue &id = member_of(point, "id"), &vectors = member_of(point, "vector");
        Builder* column = table.children.data();
        for (const JsonValue* each :
             {id.is_number() ? &id : nullptr, id.is_number() ? nullptr : &id, point.find("score"),
              point.find("payload")})
            (column++)->add(each);
        for (const std::string& name : names)
            (column++)->add(name.empty() && vectors.is(JsonKind::array) ? &vectors
                                                                        : vectors.find(name));
    }
    return table;
}

struct Reader {
    grape_db* db;
    grape_error failure = GRAPE_ERROR_INIT;

    Result<JsonValue> send(std::string_view request, const grape_blob* blobs, size_t blob_count) {
        Buffer reply;
        if (grape_request(db, GRAPE_JSON, request.data(), request.size(), blobs, blob_count,
                          reply.get(), &failure) != GRAPE_OK)
            return Status::make_cancelled();
        GRAPE_ASSIGN(JsonValue tree, base::parse_json(reply.bytes()));
        return std::move(*tree.find("result"));
    }

    Status read(const char* json, const grape_blob* blobs, size_t blob_count, ArrowSchema& schema,
                ArrowArray& batch, grape_buffer* next_offset) {
        GRAPE_ASSIGN(const JsonValue request, base::parse_json(json));
        const JsonValue* body = nullptr;
        for (const std::string_view name : {"get_points", "scroll_points", "query_points"})
            body = body != nullptr ? body : request.find(name);
        if (body == nullptr)
            return Status::make_invalid(
                "request_json: expected get_points, scroll_points or query_points");
        GRAPE_ASSIGN(const JsonValue result, send(json, blobs, blob_count));
        std::string text;
        base::JsonWriter(text).value(member_of(*body, "collection_name"));
        GRAPE_ASSIGN(
            const JsonValue info,
            send(base::cat(R"({"get_collection":{"collection_name":)", text, "}}"), nullptr, 0));
        table_of(result.is(JsonKind::array) ? result : member_of(result, "points"), info)
            .finish(schema, batch);
        text.clear();
        base::JsonWriter(text).value(member_of(result, "next_page_offset"));
        if (next_offset != nullptr) give_buffer(next_offset, std::move(text));
        return {};
    }
};

}  // namespace
}  // namespace grape::capi::arrow

grape_status grape_read_arrow(grape_db* db, const char* request_json, const grape_blob* blobs,
                              size_t blob_count, ArrowSchema* schema, ArrowArray* batch,
                              grape_buffer* next_offset, grape_error* error) noexcept {
    namespace capi = grape::capi;
    capi::clear_buffer(next_offset);
    if (schema != nullptr) *schema = {};
    if (batch != nullptr) *batch = {};
    capi::arrow::Reader reader = {db};
    const grape_status status = capi::guard(error, [&] {
        if (request_json == nullptr) return capi::null_argument("request_json");
        if (schema == nullptr || batch == nullptr)
            return capi::null_argument(schema == nullptr ? "schema" : "batch");
        return reader.read(request_json, blobs, blob_count, *schema, *batch, next_offset);
    });
    if (status == GRAPE_OK) return status;
    if (schema != nullptr && schema->release != nullptr) schema->release(schema);
    if (batch != nullptr && batch->release != nullptr) batch->release(batch);
    if (reader.failure.status == GRAPE_OK) return status;
    if (error != nullptr) *error = reader.failure;
    return reader.failure.status;
}
