#include "core/rest/result_form.h"

#include <algorithm>
#include <unordered_map>
#include <utility>
#include <vector>

#include "core/base/json.h"

namespace grape::rest {

using base::JsonParts;
using base::JsonWriter;

namespace {

// Grape has none of these settings. The values are Qdrant's defaults.
constexpr std::pair<std::string_view, std::string_view> kSettings[] = {
    {"hnsw_config",
     R"({"m":16,"ef_construct":100,"full_scan_threshold":10000,"max_indexing_threads":0})"},
    {"optimizer_config",
     R"({"deleted_threshold":0.2,"vacuum_min_vector_number":1000,"default_segment_number":0,)"
     R"("flush_interval_sec":5})"},
    {"wal_config", R"({"wal_capacity_mb":32,"wal_segments_ahead":0})"},
};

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

// Clients refuse settings with members that their version does not know: `memory` before 1.19 and
// `ascii_folding` before 1.16. So this leaves out the defaults, and writes "cold" as the older
// `on_disk`. The replaced text cannot be part of a string, where quotes are escaped.
std::string use_old_names(std::string_view settings) {
    constexpr std::pair<std::string_view, std::string_view> kReplacements[] = {
        {R"(,"memory":"cached")", ""},
        {R"(,"memory":"cold")", R"(,"on_disk":true)"},
        {R"(,"ascii_folding":false)", ""},
    };
    std::string text(settings);
    for (const auto& [from, to] : kReplacements) {
        for (size_t at = text.find(from); at != text.npos; at = text.find(from, at)) {
            text.replace(at, from.size(), to);
        }
    }
    return text;
}

// Removes the models of vectors, which Qdrant does not have. They are the last members of objects.
std::string without_models(std::string text) {
    constexpr std::string_view kMember = R"("model":")";
    for (size_t at = text.find(kMember); at != text.npos; at = text.find(kMember, at)) {
        size_t end = at + kMember.size();
        while (text[end] != '"') end += text[end] == '\\' ? 2 : 1;
        const size_t begin = text[at - 1] == ',' ? at - 1 : at;
        text.erase(begin, end + 1 - begin);
        at = begin;
    }
    return text;
}

// Writes Qdrant's default settings, with the changes of the collection.
void write_changed(std::string_view defaults, std::string_view changes, JsonWriter& out) {
    const JsonParts changed = split(changes);
    out.begin_object();
    for (const JsonParts::Part& part : split(defaults).parts) {
        if (member(changed, part.name).empty()) out.key(part.name).raw(part.value.text);
    }
    for (const JsonParts::Part& part : changed.parts) out.key(part.name).raw(part.value.text);
    out.end_object();
}

void write_settings(std::string_view config, JsonWriter& out) {
    const JsonParts known = split(config);
    const auto is_default = [](const JsonParts::Part& part) {
        return std::any_of(std::begin(kSettings), std::end(kSettings),
                           [&part](const auto& each) { return each.first == part.name; });
    };
    out.begin_object();
    for (const JsonParts::Part& part : known.parts) {
        if (is_default(part)) continue;
        const bool params = part.name == "params";
        out.key(part.name).raw(params ? without_models(use_old_names(part.value.text))
                                      : part.value.text);
    }
    for (const auto& [name, value] : kSettings) {
        const std::string_view changes = member(known, name);
        out.key(name);
        if (changes.empty()) {
            out.raw(value);
        } else {
            write_changed(value, changes, out);
        }
    }
    out.end_object();
}

void write_collection(std::string_view result, JsonWriter& out) {
    out.begin_object();
    for (const JsonParts::Part& part : split(result).parts) {
        out.key(part.name);
        if (part.name == "config") {
            write_settings(part.value.text, out);
        } else if (part.name == "payload_schema") {
            out.raw(use_old_names(part.value.text));
        } else {
            out.raw(part.value.text);
        }
    }
    out.end_object();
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
            out.raw(result);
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
        case ResultForm::collection:
            write_collection(result, out);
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
