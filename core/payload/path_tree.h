// PathTree: a set of paths, with their common beginnings merged. Finding the paths that continue
// with a key takes logarithmic time. Not thread-safe while paths are added.
#pragma once

#include <map>
#include <memory>

#include "core/payload/payload.h"

namespace grape::payload {

struct PathTree {
    PathTree() = default;
    explicit PathTree(const std::vector<JsonPath>& paths) {
        for (const JsonPath& each : paths) add(each);
    }

    void add(const JsonPath& path);
    bool empty() const { return !ends && keys.empty() && indexes.empty() && every == nullptr; }

    bool ends = false;  // whether a path ends here
    // The rest of the paths that continue with a key, with `[3]` and with `[]`.
    std::map<std::string, std::unique_ptr<PathTree>, std::less<>> keys;
    std::map<size_t, std::unique_ptr<PathTree>> indexes;
    std::unique_ptr<PathTree> every;
};

// Returns a copy of the payload with only the values at the `include` paths, and without those at
// the `exclude` paths. An empty `include` selects everything. `a[]` and `a[3]` select elements.
// Objects and arrays on an included path are kept even if nothing in them is selected. If a path
// continues below a scalar, the scalar is kept: `a.b` selects all of {"a": 5}.
base::JsonValue select_payload(PayloadView payload, const PathTree& include,
                               const PathTree& exclude);

}  // namespace grape::payload
