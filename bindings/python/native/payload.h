// Converts payloads in binary form (docs/formats/payload.md) to Python objects. The library has
// validated them.
#pragma once

#include <array>
#include <string_view>

#include "bindings/python/native/python.h"

namespace grape::python {

// The payloads must outlive it.
class PayloadDecoder {
  public:
    // Returns nothing if an exception was raised.
    Ref decode(std::string_view value);

  private:
    Ref decode_container(std::string_view value, bool is_object);
    Ref key_object(std::string_view key);

    // The payloads of a reply mostly have the same keys, and share their objects.
    std::array<std::pair<std::string_view, Ref>, 64> keys_;
};

}  // namespace grape::python
