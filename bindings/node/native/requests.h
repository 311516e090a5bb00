// Requests, which run on threads of the library or on that of JavaScript.
#pragma once

#include <node_api.h>

namespace grape::node {

// Functions of the module; native.ts describes them.
napi_value submit(napi_env env, napi_callback_info info);
napi_value cancel(napi_env env, napi_callback_info info);

}  // namespace grape::node
