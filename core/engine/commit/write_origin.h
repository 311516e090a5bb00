// WriteOrigin: what a commit must know about the sender of a write.
// Not thread-safe: a plain value.
#pragma once

namespace grape::engine::commit {

struct WriteOrigin {
    // An entry of a cluster's log that a node with version 0.5 may apply, too. It must have the
    // same effect as there.
    bool follows_0_5 = false;
    bool is_copy = false, is_local = false;  // as in request::Request

    // Whether values are refused that would be rounded, or with which a point would never expire.
    bool checks_values() const { return !follows_0_5 && !is_copy; }
};

}  // namespace grape::engine::commit
