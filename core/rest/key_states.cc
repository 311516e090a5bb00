#include "core/rest/key_states.h"

#include <algorithm>

#include "core/base/mutex.h"
#include "core/rest/keyed_request.h"

namespace grape::rest {

using base::JsonValue;
using base::Result;
using base::Status;

namespace {

constexpr std::string_view kStateNames[] = {"Partial", "Copying", "Switching", "Active"};

KeyState state_in(const JsonValue& options) {
    const JsonValue* state = options.find("state");
    if (state == nullptr) return KeyState::active;
    return static_cast<KeyState>(std::ranges::find(kStateNames, state->as_string()) - kStateNames);
}

// Returns null if there is no such key.
Result<JsonValue> options_of_key(const std::string& collection, const std::string& tag,
                                 const Execute& execute) {
    GRAPE_ASSIGN(const auto info, run_own(request::GetCollection{collection}, execute));
    const std::optional<JsonValue>& settings = info.config.qdrant_settings;
    const JsonValue* options =
        settings ? settings->find(base::cat(request::kShardKeySetting, tag)) : nullptr;
    return options == nullptr ? JsonValue() : *options;
}

}  // namespace

std::vector<std::pair<std::string, KeyState>> keys_in(const JsonValue& settings) {
    std::vector<std::pair<std::string, KeyState>> out;
    for (const auto& [name, options] : settings.members()) {
        if (name.starts_with(request::kShardKeySetting))
            out.emplace_back(name.substr(request::kShardKeySetting.size()), state_in(options));
    }
    return out;
}

Result<KeyState> state_of_key(const std::string& collection, const std::string& tag,
                              const Execute& execute) {
    if (execute.key_states != nullptr) return execute.key_states->key_state(collection, tag);
    GRAPE_ASSIGN(const JsonValue options, options_of_key(collection, tag, execute));
    return options.is(base::JsonKind::null) ? KeyState::missing : state_in(options);
}

Result<KeyState> settled_state_of_key(const std::string& collection, const std::string& tag,
                                      const Execute& execute) {
    constexpr int kPauseMs = 20, kWaitMsMax = 15'000;
    for (int waited_ms = 0; waited_ms < kWaitMsMax; waited_ms += kPauseMs) {
        GRAPE_ASSIGN(const KeyState state, state_of_key(collection, tag, execute));
        if (state != KeyState::switching) return state;
        base::Mutex mutex;
        base::Condition never;  // is not notified, because another node may change the state
        const base::MutexLock lock(mutex);
        never.wait_for(mutex, std::chrono::milliseconds(kPauseMs));
    }
    return Status::make_busy("shard_key: ", key_text(tag), " is getting its last points; ",
                             "try again, or delete that key if replicate_points has failed");
}

Status change_state_of_key(const std::string& collection, const std::string& tag, KeyState from,
                           KeyState to, const Execute& execute) {
    if (execute.key_states != nullptr)
        return execute.key_states->change_key_state(collection, tag, from, to);
    static base::Mutex mutex;  // only one process writes to a database
    const base::MutexLock lock(mutex);
    GRAPE_ASSIGN(JsonValue options, options_of_key(collection, tag, execute));
    if (options.is(base::JsonKind::null) || state_in(options) != from)
        return Status::make_conflict("to_shard_key: was changed meanwhile");
    set_member(options, "state",
               JsonValue::of_string(std::string(kStateNames[static_cast<size_t>(to)])));
    return set_key(collection, tag, std::move(options), execute);
}

Status set_key(const std::string& collection, const std::string& tag, JsonValue options,
               const Execute& execute) {
    request::UpdateCollection update;
    update.collection = collection;
    update.qdrant_settings =
        object_of({{base::cat(request::kShardKeySetting, tag), std::move(options)}});
    return run_own(std::move(update), execute).status();
}

}  // namespace grape::rest
