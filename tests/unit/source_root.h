// For tests that read files of the repository.
#pragma once

#include <string>

namespace grape {

// Returns the path of the checkout, without a slash at its end.
std::string source_root();

}  // namespace grape
