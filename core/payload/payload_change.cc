// Merges payload trees, and selects parts of payloads.
#include <algorithm>
#include <unordered_map>

#include "core/payload/path_tree.h"

namespace grape::payload {
namespace {

using Members = std::vector<base::JsonValue::Member>;

// A merge that needs more comparisons than this uses hash tables.
constexpr size_t kManyComparisons = 4096;

void erase_member(Members& members, const std::string& key) {
    std::erase_if(members,
                  [&](const base::JsonValue::Member& member) { return member.first == key; });
}

// Merges in linear time, for objects with many members. The keys of `values` must be unique.
void merge_large(Members& members, const Members& values) {
    std::unordered_map<std::string_view, const base::JsonValue*> changes;
    for (const base::JsonValue::Member& value : values) changes[value.first] = &value.second;
    std::erase_if(members, [&](const base::JsonValue::Member& member) {
        const auto change = changes.find(member.first);
        return change != changes.end() && change->second->is(base::JsonKind::null);
    });
    std::unordered_map<std::string, size_t> places;
    for (size_t i = 0; i < members.size(); ++i) places.emplace(members[i].first, i);
    for (const base::JsonValue::Member& value : values) {
        if (value.second.is(base::JsonKind::null)) continue;
        const auto place = places.find(value.first);
        if (place != places.end()) {
            members[place->second].second = value.second;
        } else {
            members.push_back(value);
        }
    }
}

// The part of each selected path that lies below one value of the payload. For the payload itself,
// these are the whole paths; below_key() and below_item() remove one step.
class PathSet {
  public:
    PathSet() = default;
    explicit PathSet(const PathTree& paths) {
        if (!paths.empty()) rest_.push_back(&paths);
    }
    bool empty() const { return rest_.empty(); }
    // Returns whether a path ends at this value.
    bool ends() const { return std::ranges::any_of(rest_, &PathTree::ends); }
    PathSet below_key(std::string_view key) const {
        PathSet out;
        for (const PathTree* rest : rest_) out.add(rest->keys, key);
        return out;
    }
    PathSet below_item(size_t index) const {
        PathSet out;
        for (const PathTree* rest : rest_) {
            out.add(rest->indexes, index);
            if (rest->every != nullptr) out.rest_.push_back(rest->every.get());
        }
        return out;
    }

  private:
    template <typename Branches, typename Step>
    void add(const Branches& branches, const Step& step) {
        const auto found = branches.find(step);
        if (found != branches.end()) rest_.push_back(found->second.get());
    }

    std::vector<const PathTree*> rest_;
};

// What to keep of a value. `all` is true if the whole value is included: because an included path
// ends at this value or above it, or because no included paths were given. Excluded paths are
// removed in any case.
struct Selection {
    PathSet include;
    PathSet exclude;
    bool all = false;

    bool keeps() const { return (all || !include.empty()) && !exclude.ends(); }
    bool whole() const { return all && exclude.empty(); }
    Selection below(PathSet include_below, PathSet exclude_below) const {
        const bool all_below = all || include_below.ends();
        return {std::move(include_below), std::move(exclude_below), all_below};
    }
};

base::JsonValue select(PayloadView value, const Selection& selection);

base::JsonValue select_members(PayloadView value, const Selection& selection) {
    base::JsonValue out = base::JsonValue::make_object();
    for (size_t i = 0, n = value.size(); i < n; ++i) {
        const std::string_view key = value.key(i);
        const Selection below =
            selection.below(selection.include.below_key(key), selection.exclude.below_key(key));
        if (!below.keeps()) continue;
        out.members().emplace_back(key, select(value.member(i), below));
    }
    return out;
}

base::JsonValue select_items(PayloadView value, const Selection& selection) {
    base::JsonValue out = base::JsonValue::make_array();
    for (size_t i = 0, n = value.size(); i < n; ++i) {
        const Selection below =
            selection.below(selection.include.below_item(i), selection.exclude.below_item(i));
        if (below.keeps()) out.items().push_back(select(value.item(i), below));
    }
    return out;
}

base::JsonValue select(PayloadView value, const Selection& selection) {
    if (selection.whole()) return decode_payload(value);
    if (value.kind() == base::JsonKind::object) return select_members(value, selection);
    if (value.kind() == base::JsonKind::array) return select_items(value, selection);
    return decode_payload(value);
}

}  // namespace

void merge_payload(base::JsonValue& payload, const base::JsonValue& values) {
    Members& members = payload.members();
    const uint64_t count = values.members().size();
    if ((members.size() + count) * count > kManyComparisons) {
        return merge_large(members, values.members());
    }
    for (const base::JsonValue::Member& value : values.members()) {
        base::JsonValue* place = payload.find(value.first);
        if (value.second.is(base::JsonKind::null)) {
            if (place != nullptr) erase_member(members, value.first);
        } else if (place != nullptr) {
            *place = value.second;
        } else {
            members.push_back(value);
        }
    }
}

void PathTree::add(const JsonPath& path) {
    using Kind = JsonPath::Step::Kind;
    PathTree* at = this;
    for (const JsonPath::Step& step : path.steps()) {
        std::unique_ptr<PathTree>& next = step.kind == Kind::key     ? at->keys[step.key]
                                          : step.kind == Kind::index ? at->indexes[step.index]
                                                                     : at->every;
        if (next == nullptr) next = std::make_unique<PathTree>();
        at = next.get();
    }
    at->ends = true;
}

base::JsonValue select_payload(PayloadView payload, const PathTree& include,
                               const PathTree& exclude) {
    return select(payload, {PathSet(include), PathSet(exclude), include.empty()});
}

}  // namespace grape::payload
