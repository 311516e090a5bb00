// PointLines: writes a stream of JSON lines, each of which is a point, batch by batch.
// Not thread-safe: belongs to one call.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include "core/rest/routes.h"

namespace grape::net::server {

class PointLines {
  public:
    // `stream` is the route of the request.
    PointLines(const rest::Match& stream, rest::Execute execute);

    // Writes the points of whole lines, and ignores empty lines. Stops at the first error.
    std::optional<rest::HttpReply> upsert(std::string_view lines);
    // Returns the response after the last batch.
    rest::HttpReply result() const;
    // Adds to an error how many lines were written, so that the client can resume.
    rest::HttpReply with_progress(const rest::HttpReply& error) const;

  private:
    // Writes one batch atomically, and removes it from `lines`.
    std::optional<rest::HttpReply> upsert_batch(std::string_view& lines);

    rest::Match route_;
    const uint64_t batch_points_max_;
    const rest::Execute execute_;
    base::JsonValue shard_key_;
    uint64_t lines_ = 0, points_ = 0, version_ = 0;  // of the written batches
    double time_s_ = 0;
};

}  // namespace grape::net::server
