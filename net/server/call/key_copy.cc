#include "net/server/call/key_copy.h"

#include <algorithm>
#include <map>

#include "core/engine/backup/point_copy.h"
#include "core/request/decode/json_filter.h"
#include "core/rest/errors.h"
#include "core/rest/key_states.h"
#include "core/rest/keyed_request.h"

namespace grape::net::server::call {

using base::JsonValue;
using base::Result;
using base::Status;
using payload::PointId;
using rest::KeyState;

namespace {

class KeyCopy {
  public:
    KeyCopy(std::string collection, const rest::Execute& execute)
        : collection_(std::move(collection)), execute_(execute) {}

    Status read(const JsonValue& arguments);
    Status run();

  private:
    static constexpr size_t kIdsPerPage = 8192;
    // Writers wait for the last round, so earlier ones go on until little has changed.
    static constexpr size_t kRoundsMax = 8, kFewChanges = 1000;

    template <typename Body>
    Result<reply::ReplyTo<Body>> run_in(const std::string& tag, Body body);
    Status advance(KeyState to);
    Status fill_and_activate();
    Result<size_t> copy_changes();
    Result<reply::ReplyBody> read_points(request::RequestBody get);
    Status write_points(engine::backup::CopiedPoints points);

    const std::string collection_;
    const rest::Execute& execute_;
    std::string source_, target_;
    request::FilterPtr filter_;
    KeyState state_ = KeyState::missing;  // of the target
    std::map<PointId, uint64_t> copied_;  // the versions in the source
    engine::backup::PointCopy points_ = {std::bind_front(&KeyCopy::read_points, this), collection_,
                                         std::bind_front(&KeyCopy::write_points, this)};
};

Status KeyCopy::read(const JsonValue& arguments) {
    for (const auto& [name, tag] :
         {std::pair{"from_shard_key", &source_}, std::pair{"to_shard_key", &target_}}) {
        const JsonValue* key = arguments.find(name);
        GRAPE_ASSIGN(*tag, request::tag_of(key != nullptr ? *key : JsonValue(), name));
    }
    if (source_ == target_)
        return Status::make_invalid("to_shard_key: must be different from from_shard_key");
    const JsonValue* filter = arguments.find("filter");
    if (filter == nullptr || filter->is(base::JsonKind::null)) return {};
    const request::FieldPath root;
    request::decode::Context context = {.blobs = {}, .ignores_unknown = true};
    GRAPE_ASSIGN(filter_, request::decode::read_filter(*filter, {root, "filter"}, context));
    return {};
}

// Runs a request as if the target were active. After its deletion, that would leave points behind.
template <typename Body>
Result<reply::ReplyTo<Body>> KeyCopy::run_in(const std::string& tag, Body body) {
    rest::Execute with_target = execute_;
    with_target.shard_keys = [this](const std::string& name) -> request::ShardKeysPtr {
        request::ShardKeysPtr keys = execute_.shard_keys(name);
        const Result<KeyState> state = rest::state_of_key(name, target_, execute_);
        if (keys == nullptr || state_ == KeyState::active || !state.ok() || *state != state_)
            return keys;
        const auto more = std::make_shared<request::ShardKeys>(*keys);
        more->tags.insert(std::ranges::lower_bound(more->tags, target_), target_);
        return more;
    };
    std::vector<rest::SearchExtra> extras;
    GRAPE_ASSIGN(reply::Reply reply,
                 rest::run_with_keys(
                     {.body = std::move(body), .write = {}, .is_internal = true, .is_copy = true},
                     {request::key_of(tag)}, with_target, execute_.run, extras));
    return std::get<reply::ReplyTo<Body>>(std::move(reply.body));
}

Result<reply::ReplyBody> KeyCopy::read_points(request::RequestBody get) {
    GRAPE_ASSIGN(reply::PointsReply found,
                 run_in(source_, std::get<request::GetPoints>(std::move(get))));
    return reply::ReplyBody(std::move(found));
}

Status KeyCopy::write_points(engine::backup::CopiedPoints points) {
    std::map<PointId, uint64_t> versions;
    for (const reply::ReplyPoint& point : points) versions[point.id] = point.version;
    GRAPE_TRY(run_in(target_, engine::backup::upsert_of(collection_, std::move(points))).status());
    for (const auto& [id, version] : versions) copied_[id] = version;
    return {};
}

// Makes the target equal to the source, and returns the number of points that differed.
Result<size_t> KeyCopy::copy_changes() {
    std::map<PointId, uint64_t> unseen = std::exchange(copied_, {});
    request::ScrollPoints scroll = {collection_, std::nullopt, kIdsPerPage, {}, {}, filter_};
    size_t changes = 0;
    do {
        GRAPE_ASSIGN(const reply::ScrollReply page, run_in(source_, scroll));
        std::vector<PointId> changed;
        for (const reply::ReplyPoint& point : page.points) {
            auto known = unseen.extract(point.id);
            if (known.empty() || known.mapped() != point.version) changed.push_back(point.id);
            copied_.insert(std::move(known));  // a later round deletes it if it is gone by now
        }
        GRAPE_TRY(points_.copy(changed));
        changes += changed.size();
        scroll.offset = page.next_page_offset;
    } while (scroll.offset);
    while (!unseen.empty()) {
        request::DeletePoints deletion = {collection_, {}};
        while (!unseen.empty() && deletion.selection.ids.size() < kIdsPerPage)
            deletion.selection.ids.push_back(std::move(unseen.extract(unseen.begin()).key()));
        changes += deletion.selection.ids.size();
        GRAPE_TRY(run_in(target_, std::move(deletion)).status());
    }
    return changes;
}

Status KeyCopy::advance(KeyState to) {
    GRAPE_TRY(rest::change_state_of_key(collection_, target_, state_, to, execute_));
    state_ = to;
    return {};
}

Status KeyCopy::fill_and_activate() {
    GRAPE_TRY(rest::delete_points_of(collection_, target_, execute_));  // of a failed copy
    for (size_t round = 0; round < kRoundsMax; ++round) {
        GRAPE_ASSIGN(const size_t changes, copy_changes());
        if (changes < kFewChanges) break;
    }
    GRAPE_TRY(advance(KeyState::switching));
    GRAPE_TRY(copy_changes().status());
    return advance(KeyState::active);
}

Status KeyCopy::run() {
    GRAPE_ASSIGN(const request::ShardKeysPtr keys, rest::require_keys(collection_, execute_));
    GRAPE_ASSIGN(state_, rest::state_of_key(collection_, target_, execute_));
    const bool has_source = std::ranges::binary_search(keys->tags, source_);
    if (!has_source || state_ == KeyState::missing) {
        return Status::make_not_found("Shard key ", rest::key_text(has_source ? target_ : source_),
                                      " not found");
    }
    if (state_ == KeyState::active) return copy_changes().status();
    if (state_ != KeyState::partial) {
        return Status::make_conflict("to_shard_key: is getting points already; ",
                                     "if that copy has failed, delete the key and create it again");
    }
    GRAPE_TRY(advance(KeyState::copying));
    Status filled = fill_and_activate();
    if (!filled.ok()) static_cast<void>(advance(KeyState::partial));
    return filled;
}

}  // namespace

rest::HttpReply replicate_points(const std::string& collection, const JsonValue& arguments,
                                 const rest::Execute& execute) {
    KeyCopy copy(collection, execute);
    if (const Status read = copy.read(arguments); !read.ok()) return rest::decoding_error(read);
    const Status copied = copy.run();
    return copied.ok() ? rest::HttpReply{200, rest::success_body(JsonValue::of(true), 0)}
                       : rest::operation_error(copied);
}

}  // namespace grape::net::server::call
