// Reads arbitrary bytes as a stored payload. If validate_payload() accepts them, decoding and
// encoding must reproduce the same bytes, and the JSON written from them must be valid. A
// PayloadView must never read out of bounds, even if the payload is invalid.
#include <string>
#include <string_view>

#include "core/base/json.h"
#include "core/payload/payload.h"
#include "fuzz/target.h"

namespace {

using grape::payload::PayloadView;

// Reads a view as a filter does, including members and items that do not exist.
void touch(PayloadView view) {
    view.as_bool();
    view.as_real();
    view.as_string();
    view.find("a");
    if (view.size() > 0) {
        view.key(0);
        view.member(view.size() - 1).as_string();
        view.item(view.size() - 1).as_integer();
    }
    view.member(view.size()).kind();
    view.item(static_cast<size_t>(-1)).kind();
}

}  // namespace

GRAPE_FUZZ_TARGET(payload)(const uint8_t* data, size_t size) {
    const std::string_view bytes(reinterpret_cast<const char*>(data), size);
    const PayloadView view(bytes);
    touch(view);
    if (!grape::payload::validate_payload(bytes).ok()) return 0;
    const grape::base::JsonValue tree = grape::payload::decode_payload(view);
    fuzz_check(grape::payload::encode_payload_value(tree) == bytes);
    std::string json;
    grape::base::JsonWriter writer(json);
    grape::payload::write_payload_json(view, writer);
    fuzz_check(grape::base::parse_json(json).ok());
    return 0;
}
