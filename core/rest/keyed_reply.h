// Changes the points of replies from their stored form to ids and shard keys. As in Qdrant, a list
// has each id once, even if several keys have it. Thread-safe: no shared state.
#pragma once

#include "core/rest/search_extras.h"

namespace grape::rest {

void show_keys(std::vector<reply::ReplyPoint>& points);
// `extra` may be null.
void show_keys(std::vector<reply::ScoredPoint>& hits, SearchExtra* extra);
// Fills the page up, and lets it end between two ids. `scroll` is its request, in stored form.
base::Status show_keys(reply::ScrollReply& page, request::ScrollPoints scroll,
                       const Execute& execute);
void show_keys(reply::MatrixReply& matrix);
// Names a missing point as the client did.
base::Status with_plain_id(const base::Status& error);

}  // namespace grape::rest
