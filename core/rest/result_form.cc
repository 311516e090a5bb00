#include "core/rest/result_form.h"

#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/json.h"

namespace grape::rest {

using base::JsonParts;
using base::JsonWriter;

namespace {

// Splits JSON that Grape has written, which is therefore valid.
JsonParts split(std::string_view json) {
    base::Result<JsonParts> parts = base::split_json(json);
    return parts.ok() ? std::move(parts).value() : JsonParts{};
}

std::string_view member(const JsonParts& object, std::string_view name) {
    for (const JsonParts::Part& part : object.parts) {
        if (part.name == name) return part.value.text;
    }
    return {};
}

void write_points_of_each(std::string_view results, JsonWriter& out) {
    out.begin_array();
    for (const JsonParts::Part& result : split(results).parts) {
        out.raw(member(split(result.value.text), "points"));
    }
    out.end_array();
}

// Returns the place of an id in the list, to which it is added at its first use.
class IdList {
  public:
    uint64_t place(std::string_view id) {
        const auto [found, is_new] = places_.emplace(id, ids_.size());
        if (is_new) ids_.push_back(id);
        return found->second;
    }
    const std::vector<std::string_view>& ids() const { return ids_; }

  private:
    std::unordered_map<std::string_view, uint64_t> places_;
    std::vector<std::string_view> ids_;
};

void write_offsets(std::string_view pairs, JsonWriter& out) {
    const JsonParts found = split(pairs);
    std::vector<JsonParts> rows;
    for (const JsonParts::Part& pair : found.parts) rows.push_back(split(pair.value.text));
    IdList list;
    for (const JsonParts& pair : rows) list.place(member(pair, "a"));
    out.begin_object();
    for (const auto& [name, side] :
         {std::pair{"offsets_row", "a"}, std::pair{"offsets_col", "b"}}) {
        out.key(name).begin_array();
        for (const JsonParts& pair : rows) out.value(list.place(member(pair, side)));
        out.end_array();
    }
    out.key("scores").begin_array();
    for (const JsonParts& pair : rows) out.raw(member(pair, "score"));
    out.end_array().key("ids").begin_array();
    for (const std::string_view id : list.ids()) out.raw(id);
    out.end_array().end_object();
}

void write_repeated(std::string_view result, size_t times, JsonWriter& out) {
    out.begin_array();
    for (size_t i = 0; i < times; ++i) out.raw(result);
    out.end_array();
}

void write_shards(std::string_view collection, JsonWriter& out) {
    out.begin_object().key("peer_id").value(uint64_t{0}).key("shard_count").value(uint64_t{1});
    out.key("local_shards").begin_array().begin_object().key("shard_id").value(uint64_t{0});
    out.key("points_count").raw(member(split(collection), "points_count"));
    out.key("state").value("Active").end_object().end_array();
    out.key("remote_shards").raw("[]").key("shard_transfers").raw("[]").end_object();
}

void write_result(std::string_view result, ResultForm form, size_t operations, JsonWriter& out) {
    switch (form) {
        case ResultForm::unchanged:
        case ResultForm::collection:  // written by collection_form.h
            out.raw(result);
            break;
        case ResultForm::shard_keys:
            out.raw("{}");
            break;
        case ResultForm::first:
            out.raw(split(result).parts.at(0).value.text);
            break;
        case ResultForm::points:
            out.raw(member(split(result), "points"));
            break;
        case ResultForm::points_of_each:
            write_points_of_each(result, out);
            break;
        case ResultForm::offsets:
            write_offsets(member(split(result), "pairs"), out);
            break;
        case ResultForm::repeated:
            write_repeated(result, operations, out);
            break;
        case ResultForm::shards:
            write_shards(result, out);
            break;
    }
}

}  // namespace

std::string change_result(std::string reply, ResultForm form, size_t operations) {
    if (form == ResultForm::unchanged) return reply;
    std::string text;
    JsonWriter out(text);
    out.begin_object();
    for (const JsonParts::Part& part : split(reply).parts) {
        out.key(part.name);
        if (part.name == "result") {
            write_result(part.value.text, form, operations, out);
        } else {
            out.raw(part.value.text);
        }
    }
    out.end_object();
    return text;
}

}  // namespace grape::rest
