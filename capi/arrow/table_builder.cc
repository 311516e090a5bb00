#include "capi/arrow/table_builder.h"

namespace grape::capi::arrow {

using base::JsonKind;
using base::JsonValue;

namespace {

// Owns what a struct of the interface points to. Children have their own, because the receiver may
// move them.
template <typename Struct>
struct Parts {
    std::array<std::string, 3> bytes;
    std::array<const void*, 3> buffers = {};
    std::vector<Struct> children;
    std::vector<Struct*> pointers;

    Parts() = default;
    Parts(const Parts&) = delete;
    Parts& operator=(const Parts&) = delete;
    ~Parts() {
        for (Struct& each : children) {
            if (each.release != nullptr) each.release(&each);
        }
    }
    static Parts& attach(Struct& out, size_t child_count) {
        auto* parts = new Parts;
        out.private_data = parts;
        out.release = [](Struct* self) {
            delete static_cast<Parts*>(self->private_data);
            self->release = nullptr;
        };
        parts->children.resize(child_count);
        for (Struct& each : parts->children) parts->pointers.push_back(&each);
        out.n_children = static_cast<int64_t>(child_count);
        out.children = parts->pointers.data();
        return *parts;
    }
};

}  // namespace

Builder::Builder(std::string name, const char* format) : name_(std::move(name)), format_(format) {
    if (is("U") || is("+L")) append(int64_t{0});
    if (is("+L")) children.emplace_back("item", "f");
}

void Builder::add(const JsonValue* value) {
    const bool is_valid = value != nullptr && !value->is(JsonKind::null);
    if (length_ % 8 == 0) bytes_[0] += '\0';
    bytes_[0].back() = static_cast<char>(bytes_[0].back() | int{is_valid} << length_ % 8);
    ++length_;
    nulls_ += is_valid ? 0 : 1;
    if (is("L")) append(is_valid ? value->as_unsigned() : 0);
    if (is("f")) append(is_valid ? static_cast<float>(value->as_real()) : 0);
    if (is("U")) {
        if (is_valid && value->is(JsonKind::string)) {
            bytes_[2] += value->as_string();
        } else if (is_valid) {
            base::JsonWriter(bytes_[2]).value(*value);
        }
        append(static_cast<int64_t>(bytes_[2].size()));
    }
    if (!is("+L")) return;
    for (size_t i = 0; is_valid && i < value->items().size(); ++i)
        children[0].add(&value->items()[i]);
    append(children[0].length_);
}

void Builder::finish(ArrowSchema& schema, ArrowArray& array) {
    auto& names = Parts<ArrowSchema>::attach(schema, children.size());
    auto& parts = Parts<ArrowArray>::attach(array, children.size());
    names.bytes[0] = std::move(name_);
    schema.name = names.bytes[0].c_str();
    schema.format = format_;
    schema.flags = is("+s") ? 0 : ARROW_FLAG_NULLABLE;
    for (size_t i = 0; i < bytes_.size(); ++i) {
        parts.bytes[i] = std::move(bytes_[i]);
        parts.bytes[i].reserve(64);  // short strings would not be aligned
        parts.buffers[i] = parts.bytes[i].data();
    }
    array.length = length_;
    array.null_count = nulls_;
    array.n_buffers = is("+s") ? 1 : is("U") ? 3 : 2;
    array.buffers = parts.buffers.data();
    for (size_t i = 0; i < children.size(); ++i)
        children[i].finish(names.children[i], parts.children[i]);
}

}  // namespace grape::capi::arrow
