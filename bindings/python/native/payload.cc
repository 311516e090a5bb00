#include "bindings/python/native/payload.h"

#include <bit>

namespace grape::python {
namespace {

Ref text_object(std::string_view text) {
    return Ref(PyUnicode_FromStringAndSize(text.data(), static_cast<Py_ssize_t>(text.size())));
}

}  // namespace

Ref PayloadDecoder::key_object(std::string_view key) {
    auto& [known, object] = keys_[std::hash<std::string_view>()(key) % keys_.size()];
    if (!object || known != key) object = text_object(known = key);
    return Ref(Py_XNewRef(object.get()));
}

Ref PayloadDecoder::decode_container(std::string_view value, bool is_object) {
    const Container items(value);
    const size_t count = items.size();
    if (!is_object) return make_list(count, [&](size_t i) { return decode(items.value(i)); });
    Ref object(PyDict_New());
    for (size_t i = 0; object && i < count; ++i) {
        const Ref key = key_object(items.key(i));
        const Ref member = key ? decode(items.value(i)) : Ref();
        if (!member || PyDict_SetItem(object.get(), key.get(), member.get()) != 0) return {};
    }
    return object;
}

Ref PayloadDecoder::decode(std::string_view value) {
    const uint8_t tag = tag_of(value);
    const std::string_view body = value.substr(1);
    if (tag >= kArray) return decode_container(value, tag >= kObject);
    if (tag == kText) return text_object(body);
    if (tag < kText) return Ref::borrow(tag == kNull ? Py_None : tag == kTrue ? Py_True : Py_False);
    const int64_t bits = bits_of(value);
    if (tag == kReal) return Ref(PyFloat_FromDouble(std::bit_cast<double>(bits)));
    if (tag == kUnsigned) return Ref(PyLong_FromUnsignedLongLong(static_cast<uint64_t>(bits)));
    return Ref(PyLong_FromLongLong(bits));
}

}  // namespace grape::python
