#include "bindings/python/native/payload.h"

#include <bit>

namespace grape::python {
namespace {

// From kInteger on, the two low bits of a tag are the logarithm of a width in bytes.
enum ValueTag : uint8_t {
    kNull,
    kFalse,
    kTrue,
    kText,
    kReal,
    kUnsigned,
    kInteger = 8,
    kArray = 16,
    kObject = 24
};

uint64_t little_endian(std::string_view bytes) {
    uint64_t number = 0;
    for (size_t i = bytes.size(); i-- > 0;) number = number << 8 | static_cast<uint8_t>(bytes[i]);
    return number;
}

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
    const size_t width = size_t{1} << (value[0] & 3);
    const auto number = [&](size_t i) {
        return static_cast<size_t>(little_endian(value.substr(1 + i * width, width)));
    };
    const size_t count = number(0);
    // A table has the end of each item.
    const auto item = [&](std::string_view items, size_t table, size_t i) {
        const size_t begin = i == 0 ? 0 : number(table * count + i);
        return items.substr(begin, number(table * count + i + 1) - begin);
    };
    const std::string_view rest = value.substr(1 + (1 + (is_object ? 2 : 1) * count) * width);
    if (!is_object) return make_list(count, [&](size_t i) { return decode(item(rest, 0, i)); });
    Ref object(PyDict_New());
    for (size_t i = 0; object && i < count; ++i) {
        const Ref key = key_object(item(rest, 0, i));
        const Ref member = key ? decode(item(rest.substr(number(count)), 1, i)) : Ref();
        if (!member || PyDict_SetItem(object.get(), key.get(), member.get()) != 0) return {};
    }
    return object;
}

Ref PayloadDecoder::decode(std::string_view value) {
    const auto tag = static_cast<uint8_t>(value[0]);
    const std::string_view body = value.substr(1);
    if (tag >= kArray) return decode_container(value, tag >= kObject);
    if (tag == kText) return text_object(body);
    if (tag < kText) return Ref::borrow(tag == kNull ? Py_None : tag == kTrue ? Py_True : Py_False);
    const uint64_t bits = little_endian(body);
    if (tag == kReal) return Ref(PyFloat_FromDouble(std::bit_cast<double>(bits)));
    if (tag == kUnsigned) return Ref(PyLong_FromUnsignedLongLong(bits));
    const size_t unused = 64 - 8 * body.size();
    return Ref(PyLong_FromLongLong(static_cast<int64_t>(bits << unused) >> unused));
}

}  // namespace grape::python
