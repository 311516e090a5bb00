// Reads the settings of a Qdrant server's collections and tries them on a database in memory, so
// that an import knows all obstacles before it copies a point. Not thread-safe.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "tools/grape/input/qdrant_server.h"

namespace grape::cli::qdrant {

struct Options {
    std::string origin;     // tells one server from another
    std::string into;       // another name for the only collection
    std::string key_field;  // the field of payloads that gets the shard key
    bool splits_keys = false, skips_refused = false;
    uint64_t page_max = 0;  // in points
    uint64_t wait_s = 0;
};

// A collection that the import creates.
struct Target {
    std::string name;
    std::string source;  // the path of the collection on the server
    // As JSON. Without shard keys, there is one empty text.
    std::vector<std::string> shard_keys;
    bool keeps_keys = false;  // as shard keys
    std::string key_field;    // empty: the keys are not stored in payloads
    // Bodies for the REST API. The final settings, such as limits, would disturb the copy.
    std::string creation, final_settings;
    std::vector<std::string> indexes;
    std::vector<std::string> aliases;
    uint64_t page_max = 0;
};

struct Plan {
    std::vector<Target> targets;
    std::vector<std::string> warnings;
    std::vector<std::string> refusals;  // of what the targets leave out, although it has an effect
    std::vector<std::string> errors;    // of collections that cannot be copied
};

Plan make_plan(input::QdrantServer& server, const std::vector<std::string>& collections,
               const Options& options);

// Returns the start of a body for the points with this element of Target::shard_keys.
std::string body_for(const std::string& shard_key);

}  // namespace grape::cli::qdrant
