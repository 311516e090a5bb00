// split_json(): finds the direct children of a JSON value. Builds no tree and copies only names.
#include "core/base/check.h"
#include "core/base/json.h"
#include "core/base/json_reader.h"

namespace grape::base {
namespace {

// Notes the kinds and names of the root and its children. The parser does not report positions.
class Splitter {
  public:
    void null() { add(JsonKind::null); }
    void boolean(bool) { add(JsonKind::boolean); }
    void integer(int64_t) { add(JsonKind::integer); }
    void unsigned_integer(uint64_t value) {
        add(value > INT64_MAX ? JsonKind::unsigned_integer : JsonKind::integer);
    }
    void real(double) { add(JsonKind::real); }
    void string(std::string_view) { add(JsonKind::string); }
    void name(std::string_view text) {
        if (depth_ == 1) name_ = text;
    }
    void open(JsonKind kind, size_t children) {
        add(kind);
        if (depth_++ == 0) split_.parts.reserve(children);
    }
    void close(JsonKind) { --depth_; }

    JsonParts take() { return std::move(split_); }

  private:
    void add(JsonKind kind) {
        if (depth_ == 0) split_.value.kind = kind;
        if (depth_ == 1) split_.parts.push_back({std::move(name_), {kind}});
    }

    JsonParts split_;
    std::string name_;  // of the member whose value comes next
    size_t depth_ = 0;
};

}  // namespace

Result<JsonParts> split_json(std::string_view text) {
    Splitter splitter;
    GRAPE_TRY(read_json(text, {}, splitter));
    JsonParts split = splitter.take();
    split.value.text = trim_json(text);
    if (split.parts.empty()) return split;
    const std::vector<std::string_view> children = children_of(split.value.text);
    GRAPE_DCHECK(children.size() == split.parts.size());
    for (size_t i = 0; i < children.size(); ++i) split.parts[i].value.text = children[i];
    return split;
}

}  // namespace grape::base
