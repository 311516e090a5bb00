// The states of a shard key that is filled with the points of another one. Only an active key is
// among ShardKeys::tags, so requests with a fallback use that until then.
//
//   partial -> copying -> switching -> active     a failed copy goes back to `partial`
//
// The last changes are copied while the key is `switching`. A write with a fallback waits for the
// end of that state before it begins, and is repeated on the key if it has ended too late
// (keyed_request.cc). Thread-safe.
#pragma once

#include "core/rest/rest.h"

namespace grape::rest {

enum class KeyState : uint8_t { partial, copying, switching, active, missing };

// Keeps the states, if the settings of the collections do not.
class KeyStates {
  public:
    virtual ~KeyStates() = default;
    virtual base::Result<KeyState> key_state(const std::string& collection,
                                             const std::string& tag) = 0;
    virtual base::Status change_key_state(const std::string& collection, const std::string& tag,
                                          KeyState from, KeyState to) = 0;
};

// Returns the tags and states of all keys in `qdrant_settings`.
std::vector<std::pair<std::string, KeyState>> keys_in(const base::JsonValue& settings);
base::Result<KeyState> state_of_key(const std::string& collection, const std::string& tag,
                                    const Execute& execute);
// Waits while the key is `switching`.
base::Result<KeyState> settled_state_of_key(const std::string& collection, const std::string& tag,
                                            const Execute& execute);
// Returns Code::conflict unless the key has the state `from`.
base::Status change_state_of_key(const std::string& collection, const std::string& tag,
                                 KeyState from, KeyState to, const Execute& execute);
// Stores the options of a key. Null deletes the key.
base::Status set_key(const std::string& collection, const std::string& tag, base::JsonValue options,
                     const Execute& execute);

}  // namespace grape::rest
