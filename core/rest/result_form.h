// Writes replies as Qdrant's routes do, which differ from Grape in the form of `result`.
// Thread-safe: pure functions.
#pragma once

#include <cstddef>
#include <cstdint>

#include "core/reply/reply.h"

namespace grape::rest {

enum class ResultForm : uint8_t {
    unchanged,
    first,           // the first element of an array: a point by its id
    points,          // only the array `points`: searches of older versions of Qdrant
    points_of_each,  // an array of such arrays
    offsets,         // a distance matrix as a list of ids and their places in pairs
    repeated,    // an array with the result of each operation, which are equal: batches of writes
    collection,  // with the settings of Qdrant that its clients require
    shard_keys,  // the shard keys of a collection
    shards,      // where the points of a collection are: all in one local shard
};

// Writes the whole body of a response. `operations` is the number of operations in a batch.
void write_reply(const reply::Reply& reply, ResultForm form, size_t operations,
                 base::JsonWriter& out);
// Qdrant returns a UUID in lower case and with hyphens, however it was written.
void use_standard_ids(reply::ReplyBody& body);

}  // namespace grape::rest
