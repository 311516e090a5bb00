#include "core/payload/payload_draft.h"

#include <span>

#include "core/base/check.h"
#include "core/base/limits.h"
#include "core/payload/payload_append.h"

namespace grape::payload {

using base::JsonKind;

// A value that is either still encoded, or an open object or array. Its functions add to `growth`
// by how many bytes the payload can have grown, assuming the widest offsets for open values.
class PayloadDraft::Node {
  public:
    Node() = default;
    explicit Node(std::string encoded)
        : kind_(PayloadView(encoded).kind()), encoded_(std::move(encoded)) {}

    void set(std::span<const JsonPath::Step> path, const base::JsonValue& values, uint64_t& growth);
    void remove(const PathTree& paths, uint64_t& growth);
    void append_to(std::string& out) const;
    Node excerpt(const PathTree& paths, bool with_values) const;

  private:
    static constexpr uint64_t kOffsetBytes = 4;

    static Node excerpt_of(PayloadView value, const PathTree& paths, bool with_values);
    // Returns whether the paths select members of an object, or all items of an array.
    static bool divides(JsonKind kind, const PathTree& paths) {
        if (paths.ends || !paths.indexes.empty()) return false;
        return paths.every == nullptr ? kind == JsonKind::object
                                      : kind == JsonKind::array && paths.keys.empty();
    }
    // Replaces a value of another kind by an empty one.
    void open(JsonKind kind, uint64_t& growth);
    Node& member(const std::string& key, uint64_t& growth);
    void remove_members(const PathTree& paths, uint64_t& growth);
    void remove_items(const PathTree& paths, uint64_t& growth);

    JsonKind kind_ = JsonKind::null;
    std::string encoded_;  // empty if the value is open
    std::map<std::string, std::unique_ptr<Node>> members_;
    std::vector<Node> items_;
};

void PayloadDraft::Node::open(JsonKind kind, uint64_t& growth) {
    if (kind_ != kind) {
        *this = Node();
        kind_ = kind;
        growth += 1 + kOffsetBytes;
    }
    if (encoded_.empty()) return;
    const std::string encoded = std::exchange(encoded_, {});
    const PayloadContainer container(encoded);
    for (size_t i = 0; i < container.count(); ++i) {
        std::string value(container.value(i));
        if (kind == JsonKind::array) {
            items_.emplace_back(std::move(value));
        } else {
            members_.emplace_hint(members_.end(), container.key(i),
                                  std::make_unique<Node>(std::move(value)));
        }
    }
    growth += (1 + items_.size() + 2 * members_.size()) * (kOffsetBytes - container.width());
}

PayloadDraft::Node& PayloadDraft::Node::member(const std::string& key, uint64_t& growth) {
    std::unique_ptr<Node>& found = members_[key];
    if (found == nullptr) {
        found = std::make_unique<Node>();
        growth += key.size() + 2 * kOffsetBytes;
    }
    return *found;
}

void PayloadDraft::Node::set(std::span<const JsonPath::Step> path, const base::JsonValue& values,
                             uint64_t& growth) {
    using Kind = JsonPath::Step::Kind;
    open(path.empty() || path[0].kind == Kind::key ? JsonKind::object : JsonKind::array, growth);
    if (path.empty()) {
        for (const auto& [key, value] : values.members()) {
            if (value.is(JsonKind::null)) {
                members_.erase(key);
                continue;
            }
            Node made(encode_payload_value(value));
            Node& old = member(key, growth);
            growth += made.encoded_.size() - std::min(made.encoded_.size(), old.encoded_.size());
            old = std::move(made);
        }
    } else if (path[0].kind == Kind::key) {
        member(path[0].key, growth).set(path.subspan(1), values, growth);
    } else if (path[0].kind == Kind::every) {
        for (Node& item : items_) item.set(path.subspan(1), values, growth);
    } else if (path[0].index < items_.size()) {
        items_[path[0].index].set(path.subspan(1), values, growth);
    }
}

void PayloadDraft::Node::remove(const PathTree& paths, uint64_t& growth) {
    if (kind_ == JsonKind::object) remove_members(paths, growth);
    if (kind_ == JsonKind::array) remove_items(paths, growth);
}

void PayloadDraft::Node::remove_members(const PathTree& paths, uint64_t& growth) {
    open(JsonKind::object, growth);
    // Each side skips to the key of the other, so the shorter one determines the time.
    for (auto path = paths.keys.begin(); path != paths.keys.end();) {
        const auto found = members_.lower_bound(path->first);
        if (found == members_.end()) break;
        if (found->first != path->first) {
            path = paths.keys.lower_bound(found->first);
            continue;
        }
        if (path->second->ends) {
            members_.erase(found);
        } else {
            found->second->remove(*path->second, growth);
        }
        ++path;
    }
}

void PayloadDraft::Node::remove_items(const PathTree& paths, uint64_t& growth) {
    open(JsonKind::array, growth);
    if (paths.every != nullptr) {
        if (paths.every->ends) items_.clear();
        for (Node& item : items_) item.remove(*paths.every, growth);
    }
    for (const auto& [index, rest] : paths.indexes) {
        if (index >= items_.size()) break;
        items_[index].remove(*rest, growth);
    }
}

void PayloadDraft::Node::append_to(std::string& out) const {
    if (!encoded_.empty()) {
        out.append(encoded_);
        return;
    }
    GRAPE_DCHECK(kind_ == JsonKind::object ? items_.empty() : members_.empty());
    std::string keys, values;
    std::vector<size_t> ends;
    ends.reserve(2 * members_.size() + items_.size());
    for (const auto& [key, value] : members_) ends.push_back(keys.append(key).size());
    const auto add = [&](const Node& value) {
        value.append_to(values);
        ends.push_back(values.size());
    };
    for (const auto& [key, value] : members_) add(*value);
    for (const Node& item : items_) add(item);
    append_container(out, kind_ == JsonKind::object ? kTagObject : kTagArray, ends, keys, values);
}

PayloadDraft::Node PayloadDraft::Node::excerpt_of(PayloadView value, const PathTree& paths,
                                                  bool with_values) {
    if (paths.ends && !with_values) return Node(encode_payload_value({}));
    if (!divides(value.kind(), paths)) return Node(std::string(value.encoded()));
    Node out;
    out.kind_ = value.kind();
    for (size_t i = 0; paths.every != nullptr && i < value.size(); ++i)
        out.items_.push_back(excerpt_of(value.item(i), *paths.every, with_values));
    for (const auto& [key, rest] : paths.keys) {
        if (const std::optional<PayloadView> found = value.find(key))
            out.members_[key] = std::make_unique<Node>(excerpt_of(*found, *rest, with_values));
    }
    return out;
}

PayloadDraft::Node PayloadDraft::Node::excerpt(const PathTree& paths, bool with_values) const {
    if (!encoded_.empty()) return excerpt_of(PayloadView(encoded_), paths, with_values);
    if (paths.ends && !with_values) return Node(encode_payload_value({}));
    Node out;
    out.kind_ = kind_;
    if (!divides(kind_, paths)) {
        append_to(out.encoded_);
        return out;
    }
    for (const Node& item : items_) out.items_.push_back(item.excerpt(*paths.every, with_values));
    for (const auto& [key, rest] : paths.keys) {
        if (const auto found = members_.find(key); found != members_.end())
            out.members_[key] = std::make_unique<Node>(found->second->excerpt(*rest, with_values));
    }
    return out;
}

PayloadDraft::PayloadDraft(std::string encoded)
    : bytes_max_(encoded.size()), root_(std::make_unique<Node>(std::move(encoded))) {}
PayloadDraft::~PayloadDraft() = default;
PayloadDraft::PayloadDraft(PayloadDraft&&) noexcept = default;
PayloadDraft& PayloadDraft::operator=(PayloadDraft&&) noexcept = default;

void PayloadDraft::set(const JsonPath& path, const base::JsonValue& values) {
    if (path.steps().size() + values.depth() > base::limits::payload_depth_max) {
        may_be_too_deep_ = true;
    }
    root_->set(path.steps(), values, bytes_max_);
}

void PayloadDraft::remove(const PathTree& paths) {
    root_->remove(paths, bytes_max_);
}

std::string PayloadDraft::excerpt(const PathTree& paths, bool with_values) const {
    std::string out;
    root_->excerpt(paths, with_values).append_to(out);
    return out;
}

bool PayloadDraft::surely_fits() const {
    return !may_be_too_deep_ && bytes_max_ <= base::limits::payload_bytes_max;
}

base::Result<std::string> PayloadDraft::encode() const {
    std::string out;
    root_->append_to(out);
    GRAPE_DCHECK(out.size() <= bytes_max_);
    if (!may_be_too_deep_ && out.size() <= base::limits::payload_bytes_max) return out;
    return encode_payload(decode_payload(PayloadView(out)), "payload");  // checks the limits
}

}  // namespace grape::payload
