// permissions.h for Windows and the web, where files have no modes.
#include "core/base/system/permissions.h"

namespace grape::base::system {

Permissions Permissions::of_copy(Name /*source*/, Name /*target*/) {
    return {};
}

void Permissions::restrict(Name /*existing*/) const {}

}  // namespace grape::base::system
