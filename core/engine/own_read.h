// OwnRead: runs a read that a request needs, in a database or in a cluster.
#pragma once

#include <functional>

#include "core/reply/reply.h"
#include "core/request/request.h"

namespace grape::engine {

using OwnRead = std::function<base::Result<reply::ReplyBody>(request::RequestBody)>;

}  // namespace grape::engine
