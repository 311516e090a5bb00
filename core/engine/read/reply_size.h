// ReplySize: adds up the memory of a reply while it is built, and tells when to measure the rest
// first. The sizes of payloads are known only after they were read, so measuring reads them twice;
// small replies skip it.
//
// Invariant: a caller that follows should_measure() has built at most an eighth of the limit, and
// one more part, when a reply is refused. Not thread-safe: belongs to one request.
#pragma once

#include "core/reply/replies.h"

namespace grape::engine::read {

class ReplySize {
  public:
    // The reply has `parts` parts: points, or results of searches.
    ReplySize(uint64_t bytes_max, uint64_t parts) : bytes_max_(bytes_max), parts_(parts) {}

    // Estimates the memory for a point in the reply struct and in its encoded form.
    static uint64_t bytes_of(const reply::ReplyPoint& point);
    // Estimates that memory for payload values with so many bytes.
    static uint64_t bytes_of_values(uint64_t bytes);
    // Adds the next part. Returns Code::limit if the reply is too large.
    base::Status add(uint64_t bytes);
    // Returns true at most once. The caller must then add the remaining parts to a copy of this
    // object, without keeping them.
    bool should_measure();

  private:
    uint64_t bytes_max_, parts_;
    uint64_t bytes_ = 0, added_ = 0;
    bool is_measured_ = false;
};

}  // namespace grape::engine::read
