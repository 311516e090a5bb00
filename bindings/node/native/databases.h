// Calls that wait, and therefore run on the threads of pool.h.
#pragma once

#include <node_api.h>

namespace grape::node {

// Functions of the module; native.ts describes them.
napi_value open(napi_env env, napi_callback_info info);
napi_value close(napi_env env, napi_callback_info info);
napi_value backup(napi_env env, napi_callback_info info);
napi_value restore(napi_env env, napi_callback_info info);
napi_value health(napi_env env, napi_callback_info info);
napi_value release_memory(napi_env env, napi_callback_info info);
napi_value rest(napi_env env, napi_callback_info info);

}  // namespace grape::node
