#include "tools/grape/input/arrow_batch.h"

namespace grape::cli::input {

ArrowBatch::Node& ArrowBatch::add(const support::Json& description) {
    const auto address = [this](const support::Json& offset) -> const char* {
        if (offset.is(base::JsonKind::null)) return nullptr;
        return reinterpret_cast<const char*>(memory_.data()) + offset.number();
    };
    const auto integer = [&description](std::string_view name) {
        return static_cast<int64_t>(description[name].number());
    };
    Node& node = nodes_.emplace_back();
    node.format = description["format"].text();
    node.name = description["name"].text();
    for (const support::Json& each : description["buffers"].elements())
        node.buffers.push_back(address(each));
    for (const support::Json& each : description["children"].elements()) {
        Node& child = add(each);
        node.child_schemas.push_back(&child.schema);
        node.child_arrays.push_back(&child.array);
    }
    node.schema.format = node.format.c_str();
    node.schema.name = node.name.c_str();
    node.schema.metadata = address(description["metadata"]);
    node.schema.n_children = node.array.n_children = std::ssize(node.child_schemas);
    node.schema.children = node.child_schemas.data();
    node.array.children = node.child_arrays.data();
    node.array.length = integer("length");
    node.array.offset = integer("offset");
    node.array.null_count = description["has_nulls"].boolean() ? -1 : 0;
    node.array.n_buffers = std::ssize(node.buffers);
    node.array.buffers = node.buffers.data();
    // Without these, the structs would count as released.
    node.schema.release = [](ArrowSchema*) {};
    node.array.release = [](ArrowArray*) {};
    return node;
}

void ArrowBatch::read(std::string_view description, LineReader& from) {
    const std::string kept(description);  // it is a line of `from`
    const support::Json parts = support::Json::of(kept);
    nodes_.clear();
    rows_ = 0;
    bytes_ = parts["bytes"].number();
    memory_.resize(std::max(memory_.size(), static_cast<size_t>(bytes_ / sizeof(uint64_t) + 1)));
    if (!from.read(reinterpret_cast<char*>(memory_.data()), static_cast<size_t>(bytes_)))
        throw from.file().wrong("cannot be read: its converter has ended too early");
    rows_ = static_cast<uint64_t>(add(parts["batch"]).array.length);
}

ArrowRows ArrowBatch::part(uint64_t first, uint64_t count) const {
    ArrowRows out{nodes_.front().schema, nodes_.front().array};
    out.array.offset += static_cast<int64_t>(first);
    out.array.length = static_cast<int64_t>(count);
    return out;
}

}  // namespace grape::cli::input
