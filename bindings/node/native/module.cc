// The functions of the addon. native.ts describes them for the package.
#include <node_api.h>

#include <exception>

#include "arguments.h"
#include "databases.h"
#include "embedders.h"
#include "main_thread.h"
#include "requests.h"

namespace grape::node {
namespace {

napi_value setup(napi_env env, napi_callback_info info) {
    const Arguments arguments(env, info);
    MainThread::of(env).set_events(env, arguments[0]);
    return nullptr;
}

napi_value answer(napi_env env, napi_callback_info info) {
    Arguments arguments(env, info);
    const uint32_t question = arguments.u32(0);
    if (arguments.is_valid()) MainThread::of(env).answer(env, question, arguments[1]);
    return nullptr;
}

napi_value stop(napi_env env, napi_callback_info) {
    MainThread::of(env).stop();
    return nullptr;
}

// Throws a JavaScript exception if C++ has no memory.
template <napi_callback function>
napi_value guarded(napi_env env, napi_callback_info info) {
    try {
        return function(env, info);
    } catch (const std::exception& error) {
        napi_throw_error(env, nullptr, error.what());
        return nullptr;
    }
}

template <napi_callback function>
void add(napi_env env, napi_value exports, const char* name) {
    napi_value value = nullptr;
    napi_create_function(env, name, NAPI_AUTO_LENGTH, guarded<function>, nullptr, &value);
    napi_set_named_property(env, exports, name, value);
}

napi_value init(napi_env env, napi_value exports) {
    if (grape_abi_version() < GRAPE_API_VERSION) {
        napi_throw_error(env, nullptr, "libgrape.so is older than this package; reinstall grapedb");
        return nullptr;
    }
    new MainThread(env);  // belongs to the environment
    add<setup>(env, exports, "setup");
    add<answer>(env, exports, "answer");
    add<stop>(env, exports, "stop");
    add<open>(env, exports, "open");
    add<close>(env, exports, "close");
    add<submit>(env, exports, "submit");
    add<cancel>(env, exports, "cancel");
    add<backup>(env, exports, "backup");
    add<restore>(env, exports, "restore");
    add<health>(env, exports, "health");
    add<release_memory>(env, exports, "releaseMemory");
    add<rest>(env, exports, "rest");
    add<register_embedder>(env, exports, "registerEmbedder");
    napi_set_named_property(env, exports, "version",
                            make_text(env, grape_version(), NAPI_AUTO_LENGTH));
    return exports;
}

}  // namespace
}  // namespace grape::node

NAPI_MODULE(grapedb, grape::node::init)
