// grape_restore().
#include "capi/restore.h"

#include <algorithm>

#include "capi/guard.h"
#include "capi/options.h"
#include "capi/requests.h"
#include "core/request/json_object.h"
#include "core/request/validate.h"
#include "storage/objects/digests.h"

namespace grape::capi {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

struct RestoreWish {
    std::optional<std::string> collection, new_name, key;
    bool replace = false, missing = false;
    request::FilterPtr filter;
};

Result<request::FilterPtr> read_restore_filter(const JsonValue& filter) {
    std::string json;
    base::JsonWriter out(json);
    out.begin_object().key("count_points").begin_object().key("collection_name").value("any");
    out.key("filter").value(filter).end_object().end_object();
    Decoded decoded;
    GRAPE_TRY(decode({GRAPE_JSON, json.data(), json.size()}, MessageLife::may_end_first, decoded));
    return std::get<request::CountPoints>(decoded.request.body).filter;
}

Status read_restore_option(const std::string& name, const JsonValue& value, RestoreWish& wish) {
    const request::FieldPath root, path(root, name);
    if (name == "filter") {
        GRAPE_ASSIGN(wish.filter, read_restore_filter(value));
    } else if (name == "replace" || name == "missing") {
        GRAPE_ASSIGN((name == "replace" ? wish.replace : wish.missing),
                     request::read_bool(value, path));
    } else if (name == "collection" || name == "new_name") {
        auto& text = name == "collection" ? wish.collection : wish.new_name;
        GRAPE_ASSIGN(text, request::read_string(value, path));
        return request::check_new_collection_name(*text, name);
    } else if (name == "key") {
        GRAPE_ASSIGN(const std::string key, request::read_string(value, path));
        GRAPE_ASSIGN(wish.key, read_key(key.c_str()));
    } else {
        return Status::make_invalid("options: unknown member '", name, "'; expected collection, ",
                                    "new_name, replace, missing, filter or key");
    }
    return {};
}

Result<RestoreWish> read_restore_wish(const char* options_json) {
    RestoreWish wish;
    if (options_json == nullptr) return wish;
    GRAPE_ASSIGN(const JsonValue options, base::parse_json(options_json));
    if (!options.is(base::JsonKind::object))
        return Status::make_invalid("options: must be an object");
    for (const auto& [name, value] : options.members()) {
        if (!value.is(base::JsonKind::null)) GRAPE_TRY(read_restore_option(name, value, wish));
    }
    if (wish.replace && wish.missing)
        return Status::make_invalid("missing: only adds points, so it excludes replace");
    if (wish.filter != nullptr && !wish.missing)
        return Status::make_invalid("filter: chooses among the missing points; also set missing");
    return wish;
}

class Restore {
  public:
    Restore(const Call& call, RestoreWish wish, engine::RestoreSource source)
        : call_(call), wish_(std::move(wish)), source_(std::move(source)) {}

    Result<std::string> run();

  private:
    struct Step {
        engine::SourceCollection from;
        std::string to;
        bool exists = false;
    };
    Result<Step> plan(const std::string& name) const;
    Result<uint64_t> carry_out(const Step& step) const;

    const Call& call_;
    const RestoreWish wish_;
    const engine::RestoreSource source_;
};

Result<Restore::Step> Restore::plan(const std::string& name) const {
    Step step = {{}, wish_.new_name.value_or(name)};
    GRAPE_ASSIGN(step.from, source_.find(name));
    GRAPE_ASSIGN(const JsonValue found, send_json(call_, "collection_exists", step.to));
    step.exists = found.find("exists")->as_bool();
    if (step.exists && !wish_.replace && !wish_.missing) {
        return Status::make_exists("collection '", step.to,
                                   "' exists; choose replace, missing, or a new name")
            .with_detail(base::Detail::collection);
    }
    if (!step.exists && wish_.missing && (wish_.collection || wish_.filter != nullptr)) {
        return Status::make_not_found("missing: there is no collection '", step.to,
                                      "' to add points to; restore it without this option")
            .with_detail(base::Detail::collection);
    }
    return step;
}

// Returns the number of restored points.
Result<uint64_t> Restore::carry_out(const Step& step) const {
    if (wish_.missing && step.exists)
        return restore_missing(call_, step.from, step.to, wish_.filter);
    if (call_.session().link() != nullptr) {
        GRAPE_TRY(restore_on_server(
            call_, {source_, wish_.key.value_or(""), step.from.name, step.to, wish_.replace}));
    } else {
        OperationOf<RestoreCollection> operation(
            source_.place().c_str(), wish_.key ? wish_.key->c_str() : nullptr,
            step.from.name.c_str(), step.to.c_str(), wish_.replace);
        shared::Stopper stopper(call_.session());
        GRAPE_TRY(call_.session().run(operation, stopper));
    }
    // The restore is done, also if another program has deleted the collection since.
    const Result<JsonValue> info = send_json(call_, "get_collection", step.to);
    return info.ok() ? info->find("points_count")->as_unsigned() : 0;
}

// Checks all names before it restores the first collection. A later failure leaves the earlier
// collections restored.
Result<std::string> Restore::run() {
    std::vector<std::string> names = {wish_.collection.value_or("")};
    if (!wish_.collection) {
        GRAPE_ASSIGN(names, source_.names());
    }
    if (wish_.new_name && names.size() != 1) {
        return Status::make_invalid("new_name: the source has ", names.size(),
                                    " collections; choose one with the option collection");
    }
    std::vector<Step> steps;
    for (const std::string& name : names) {
        GRAPE_ASSIGN(steps.emplace_back(), plan(name));
    }
    std::string report, done;
    uint64_t points = 0;
    base::JsonWriter out(report);
    out.begin_object().key("collections").begin_array();
    for (const Step& step : steps) {
        const Result<uint64_t> count = carry_out(step);
        if (!count.ok() && done.empty()) return count.status();
        if (!count.ok())
            return count.status().with_context(
                base::cat("restored ", done, ", but not '", step.to, "'"));
        points += *count;
        done += base::cat(done.empty() ? "'" : ", '", step.to, "'");
        out.value(std::string_view(step.to));
    }
    out.end_array().key("points").value(points).end_object();
    return report;
}

Result<std::string> restore(const grape_db* db, const char* source, const char* options_json) {
    GRAPE_TRY(check_directory(source));
    GRAPE_ASSIGN(RestoreWish wish, read_restore_wish(options_json));
    GRAPE_ASSIGN(const Call call, Call::enter(db));
    shared::Stopper stopper(call.session());
    engine::OpenOptions options;
    GRAPE_ASSIGN(options.path, absolute_place(source));
    options.key = wish.key.value_or("");
    GRAPE_ASSIGN(engine::RestoreSource opened,
                 engine::RestoreSource::open(options, [&stopper] { return stopper.check(); }));
    return Restore(call, std::move(wish), std::move(opened)).run();
}

}  // namespace

Result<JsonValue> send_json(const Call& call, std::string_view operation,
                            const std::string& collection, std::string_view members) {
    std::string name;
    base::JsonWriter(name).value(std::string_view(collection));
    const std::string json = base::cat("{\"", operation, "\":{\"collection_name\":", name,
                                       members.empty() ? "" : ",", members, "}}");
    OperationOf<SendRequest> request(Message{GRAPE_JSON, json.data(), json.size()}, true);
    GRAPE_TRY(run_with_texts(call.session(), call.models(), request));
    return result_of_rest(200, request.call.reply.bytes());
}

Result<JsonValue> send_rest(const Call& call, const char* method, const std::string& path,
                            const std::string& query, std::string_view body) {
    OperationOf<CallRest> request(method, path.c_str(), query.c_str(), body.data(), body.size());
    GRAPE_TRY(run_with_texts(call.session(), call.models(), request));
    return result_of_rest(request.call.status, request.call.reply.bytes());
}

Result<JsonValue> result_of_rest(int http_status, std::string_view body) {
    using enum base::Code;
    static constexpr std::pair<int, base::Code> kCodes[] = {
        {400, invalid}, {401, key},     {403, readonly}, {404, not_found}, {409, exists},
        {413, limit},   {422, invalid}, {429, busy},     {503, busy},      {507, full}};
    Result<JsonValue> reply = base::parse_json(body);
    JsonValue* const result = reply.ok() ? reply->find("result") : nullptr;
    if (http_status == 200 && result != nullptr) return std::move(*result);
    const JsonValue* const status = reply.ok() ? reply->find("status") : nullptr;
    const JsonValue* const error = status != nullptr ? status->find("error") : nullptr;
    const auto* const known =
        std::ranges::find(kCodes, http_status, &std::pair<int, base::Code>::first);
    // A proxy may answer while the server goes on.
    return Status(
        known != std::end(kCodes) && (error != nullptr || http_status < 500) ? known->second
        : error != nullptr                                                   ? io
                                                                             : unknown_outcome,
        error != nullptr ? error->as_string()
                         : base::cat("the server answers with the HTTP status ", http_status));
}

std::string collection_path(std::string_view name) {
    return "/collections/" + storage::objects::escape_for_url(name);
}

}  // namespace grape::capi

grape_status grape_restore(grape_db* db, const char* source, const char* options_json,
                           grape_buffer* report, grape_error* error) noexcept {
    grape::capi::clear_buffer(report);
    return grape::capi::guard(error, [&]() -> grape::base::Status {
        GRAPE_ASSIGN(std::string json, grape::capi::restore(db, source, options_json));
        if (report != nullptr) grape::capi::give_buffer(report, std::move(json));
        return {};
    });
}
