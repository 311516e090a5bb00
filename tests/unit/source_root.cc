#include "tests/unit/source_root.h"

namespace grape {

std::string source_root() {
    return GRAPE_SOURCE_ROOT;
}

}  // namespace grape
