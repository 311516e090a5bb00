#include "tools/grape/qdrant/plan.h"

#include <algorithm>
#include <set>
#include <utility>

#include "tools/grape/qdrant/journal.h"
#include "tools/grape/requests/session.h"
#include "tools/grape/support/text.h"

namespace grape::cli::qdrant {
namespace {

using base::JsonKind;
using support::cat;
using support::Json;
using support::quote;
using Refusal = std::optional<std::string>;

constexpr const char* kProbe = "/collections/.probe";

// Replaces the characters that names of collections cannot have.
std::string as_name(std::string text) {
    constexpr std::string_view kForbidden = "<>:\"/\\|?*";
    std::ranges::replace_if(
        text,
        [&](char each) { return kForbidden.contains(each) || static_cast<uint8_t>(each) < ' '; },
        '_');
    return text;
}

class Planner {
  public:
    Planner(input::QdrantServer& server, const Options& options)
        : server_(server), options_(options) {}

    void add(const std::string& collection) {
        collection_ = collection;
        Target target;
        target.name = options_.into.empty() ? collection : options_.into;
        target.source = input::collection_path(collection);
        const std::string text(server_.request(target.source).raw());
        const Json info = Json::of(text), config = info["config"];
        target.creation = creation_body(config);
        target.final_settings = final_settings(config);
        Refusal refusal = scratch_.refusal_of("PUT", kProbe, target.creation);
        if (!refusal) add_indexes(info["payload_schema"], target);
        if (!refusal) refusal = scratch_.refusal_of("PATCH", kProbe, target.final_settings);
        if (!refusal) {
            add_aliases(target);
            for (const Json& each : scratch_.rest("GET", kProbe, "")["warnings"].elements())
                note(plan.warnings, each["message"].text());
        }
        scratch_.rest("DELETE", kProbe, "");
        if (refusal) return note(plan.errors, *refusal);
        warn_of_bm25(config["params"]["sparse_vectors"]);

        const Json limits = config["strict_mode_config"];
        target.page_max = options_.page_max;
        if (limits["enabled"].boolean()) {
            if (const uint64_t most = limits["max_query_limit"].number(); most != 0)
                target.page_max = std::min(target.page_max, most);
            if (limits["require_tenant_filter"].boolean()) {
                return note(
                    plan.errors,
                    "its points cannot be read; turn off require_tenant_filter on the server");
            }
        }
        if (config["params"]["sharding_method"].text() == "custom") return add_sharded(target);
        target.shard_keys = {""};
        add_target(std::move(target));
    }

    Plan plan;

  private:
    void note(std::vector<std::string>& list, std::string_view text) const {
        list.push_back(cat("collection '", collection_, "': ", text));
    }

    Refusal refusal_of_creation(const std::string& path, std::string_view members) {
        Refusal refusal = scratch_.refusal_of("PUT", path, cat("{\"vectors\":{}", members, "}"));
        if (!refusal) scratch_.rest("DELETE", path, "");
        return refusal;
    }

    // Returns a member for a body, with a comma before it, or nothing if Grape refuses it.
    std::string if_accepted(std::string_view name, std::string_view value) {
        std::string member = cat(",\"", name, "\":", value);
        const Refusal refusal = value == "null" ? Refusal() : refusal_of_creation(kProbe, member);
        if (!refusal) return member;
        note(plan.warnings, cat(name, " is left out, which changes no result: ", *refusal));
        return "";
    }

    // Returns the members of `settings` that Grape accepts, as an object, or null if there is none.
    std::string accepted_part(std::string_view name, const Json& settings, bool has_effect) {
        std::vector<std::string> kept;
        for (const auto& [key, value] : settings.members()) {
            if (value.is(JsonKind::null)) continue;
            std::string member = cat(quote(key), ":", value.raw());
            const Refusal refusal =
                refusal_of_creation(kProbe, cat(",\"", name, "\":{", member, "}"));
            if (!refusal) {
                kept.push_back(std::move(member));
            } else if (has_effect && value.raw() != "false") {
                note(plan.refusals, cat(name, ".", key, ": ", *refusal));
            } else {
                note(plan.warnings,
                     cat(name, ".", key, " is left out, which changes no result: ", *refusal));
            }
        }
        return kept.empty() ? "null" : cat("{", support::join(kept, ","), "}");
    }

    // Shards and replicas are left out.
    std::string creation_body(const Json& config) {
        const Json params = config["params"];
        std::string body = cat("{\"vectors\":", params["vectors"].raw(),
                               ",\"sparse_vectors\":", params["sparse_vectors"].raw(),
                               ",\"metadata\":", config["metadata"].raw());
        body += if_accepted("on_disk_payload", params["on_disk_payload"].raw());
        body += if_accepted("payload", params["payload"].raw());
        body += if_accepted("quantization_config", config["quantization_config"].raw());
        for (const auto& [ours, theirs] : {std::pair{"hnsw_config", "hnsw_config"},
                                           std::pair{"optimizers_config", "optimizer_config"},
                                           std::pair{"wal_config", "wal_config"}}) {
            body += cat(",\"", ours, "\":", accepted_part(ours, config[theirs], false));
        }
        return body + "}";
    }

    std::string final_settings(const Json& config) {
        const Json limits = config["strict_mode_config"];
        return cat("{\"strict_mode_config\":",
                   accepted_part("strict_mode_config", limits, limits["enabled"].boolean()),
                   ",\"ttl_field\":", config["ttl_field"].raw(), "}");
    }

    void add_indexes(const Json& indexes, Target& target) {
        for (const auto& [field, index] : indexes.members()) {
            const Json schema =
                index["params"].is(JsonKind::object) ? index["params"] : index["data_type"];
            std::string body =
                cat("{\"field_name\":", quote(field), ",\"field_schema\":", schema.raw(), "}");
            if (const Refusal refusal = scratch_.refusal_of("PUT", cat(kProbe, "/index"), body)) {
                note(plan.refusals, cat("the index of '", field, "': ", *refusal));
                continue;
            }
            target.indexes.push_back(std::move(body));
            if (schema["tokenizer"].text() != "multilingual") continue;
            note(plan.warnings,
                 cat("filters on '", field,
                     "' may match other points, because Grape's tokenizer "
                     "multilingual keeps numbers, and has no dictionaries of Asian languages"));
        }
    }

    void add_aliases(Target& target) {
        for (const Json& each : server_.request(target.source + "/aliases")["aliases"].elements()) {
            std::string alias = each["alias_name"].text();
            const Refusal refusal = scratch_.refusal_of(
                "POST", "/collections/aliases",
                cat(R"({"actions":[{"create_alias":{"collection_name":".probe","alias_name":)",
                    quote(alias), "}}]}"));
            if (refusal) {
                note(plan.refusals, cat("the alias '", alias, "': ", *refusal));
            } else {
                target.aliases.push_back(std::move(alias));
            }
        }
    }

    // The server does not say which model has made a vector.
    void warn_of_bm25(const Json& sparse_vectors) {
        for (const auto& [name, settings] : sparse_vectors.members()) {
            if (settings["modifier"].text() != "idf") continue;
            note(plan.warnings,
                 cat("if the server made the vectors '", name,
                     "' with qdrant/bm25 and the tokenizer multilingual, write their Chinese, "
                     "Japanese, Thai and Arabic texts again: Grape makes other tokens of them"));
        }
    }

    // Qdrant returns only one of the points that have the same id, so each key is read by itself.
    void add_sharded(Target& target) {
        const Json cluster = server_.request(target.source + "/cluster");
        std::set<std::string> keys;
        for (const char* list : {"local_shards", "remote_shards"}) {
            for (const Json& shard : cluster[list].elements()) {
                const Json key = shard["shard_key"];
                keys.insert(key.is(JsonKind::string) ? quote(key.text()) : key.text());
            }
        }
        keys.erase("null");
        if (!options_.splits_keys) {
            target.shard_keys.assign(keys.begin(), keys.end());
            target.key_field = options_.key_field;
            target.keeps_keys = target.key_field.empty();
            if (target.keeps_keys) target.creation.insert(1, R"("sharding_method":"custom",)");
            return add_target(std::move(target));
        }
        if (keys.empty()) return add_target(std::move(target));
        for (const std::string& alias : std::exchange(target.aliases, {}))
            note(plan.refusals, cat("the alias '", alias, "' cannot name several collections"));
        for (const std::string& key : keys) {
            Target part = target;
            const std::string text = Json::of(key).text();
            part.name += "-" + as_name(text);
            if (!part.name.ends_with(text))
                note(plan.warnings, cat("the shard key ", key, " becomes '", part.name, "'"));
            part.shard_keys = {key};
            add_target(std::move(part));
        }
    }

    void add_target(Target target) {
        Refusal refusal = refusal_of_creation(input::collection_path(target.name), "");
        if (!names_.insert(target.name).second)
            refusal = "the import needs it for another collection";
        if (!refusal) return plan.targets.push_back(std::move(target));
        note(plan.errors, cat("the name '", target.name, "': ", *refusal,
                              " (import this collection by itself, with --into)"));
    }

    input::QdrantServer& server_;
    const Options& options_;
    requests::Session scratch_;
    std::string collection_;
    std::set<std::string> names_ = {kJournalName};
};

}  // namespace

Plan make_plan(input::QdrantServer& server, const std::vector<std::string>& collections,
               const Options& options) {
    Planner planner(server, options);
    for (const std::string& each : collections) planner.add(each);
    return std::move(planner.plan);
}

std::string body_for(const std::string& shard_key) {
    return shard_key.empty() ? "{" : cat("{\"shard_key\":", shard_key, ",");
}

}  // namespace grape::cli::qdrant
