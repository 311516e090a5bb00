// Lets a command stop in an orderly way after Ctrl-C.
#pragma once

#include "core/base/system/command/interrupts.h"

namespace grape::cli::support {

using base::system::command::interrupted;
using base::system::command::Interrupts;

}  // namespace grape::cli::support
