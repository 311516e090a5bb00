// Reads the replies of S3, whose elements of interest have no attributes.
// Thread-safe: pure functions.
#pragma once

#include <string>
#include <string_view>

namespace grape::storage::objects {

// Returns the content of the next element with this name, and removes all up to its end.
std::string_view take_element(std::string_view& xml, std::string_view name);
// Returns the text of the first one, with its entities replaced, or "".
std::string element_text(std::string_view xml, std::string_view name);

}  // namespace grape::storage::objects
