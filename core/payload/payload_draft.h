// PayloadDraft: a payload that is being changed, with the same results as in Qdrant. Only the
// objects and arrays on the path of a change are decoded, and each only once. So the time of
// further changes does not depend on the size of the payload. Not thread-safe.
#pragma once

#include "core/payload/path_tree.h"

namespace grape::payload {

class PayloadDraft {
  public:
    // `encoded` must be a valid payload.
    explicit PayloadDraft(std::string encoded);
    ~PayloadDraft();
    PayloadDraft(PayloadDraft&&) noexcept;
    PayloadDraft& operator=(PayloadDraft&&) noexcept;

    // Merges the object `values` into the object at `path`, like merge_payload(). A path without
    // steps is the payload itself. Missing objects on the path are created, and values of other
    // kinds are replaced by objects. `[]` applies to every element. Where the path needs an array,
    // any other value is replaced by an empty array. An index beyond the end changes nothing.
    void set(const JsonPath& path, const base::JsonValue& values);
    // Removes the values at the paths. `a[]` removes all elements of an array. `a[3]` removes
    // nothing: the other elements would move, and repeating the request would remove another one.
    void remove(const PathTree& paths);

    // An upper bound for the encoded size. It never decreases.
    uint64_t bytes_max() const { return bytes_max_; }
    // Returns true if encode() is certain to succeed.
    bool surely_fits() const;
    // Returns Code::limit if the payload is too large or too deep.
    base::Result<std::string> encode() const;
    // Returns a payload in which the paths lead to the same values, and that lacks most others.
    // Without `with_values`, they lead to null. The time depends only on the size of the result.
    std::string excerpt(const PathTree& paths, bool with_values) const;

  private:
    class Node;

    uint64_t bytes_max_ = 0;
    bool may_be_too_deep_ = false;
    std::unique_ptr<Node> root_;
};

}  // namespace grape::payload
