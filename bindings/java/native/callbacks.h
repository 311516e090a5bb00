// Functions that the library calls, on any thread. Each calls a static method of Native.java.
#pragma once

#include "bindings/java/native/blobs.h"
#include "bindings/java/native/java.h"

namespace grape::java {

// Returns the GrapeException for a failure.
jthrowable make_error(JNIEnv* env, const grape_error& error);

inline int32_t is_interrupted(void* ctx) {
    auto* const env = static_cast<JNIEnv*>(ctx);
    if (env->ExceptionCheck()) return 0;
    const jboolean found = env->CallStaticBooleanMethod(names.native, names.is_interrupted);
    env->ExceptionClear();  // the stack may be full
    return found;
}

// Calls a function of grape.h, whose last parameter is the error. Throws the exception for a
// failure. Thread.interrupt() ends the call.
template <typename Function, typename... Arguments>
void call(JNIEnv* env, Function function, Arguments... arguments) {
    grape_error error;
    grape_stop stop = {sizeof(stop), 0, 0, is_interrupted, env};
    grape_stop* const outer = grape_set_stop(&stop);
    const grape_status status = function(arguments..., &error);
    grape_set_stop(outer);
    if (status >= 0) return;
    env->Throw(make_error(env, error));
    throw JavaException();
}

// Converts a reply to a byte[] with JSON, or to what make_points() returns.
jobject make_reply(JNIEnv* env, bool has_points, const grape_buffer& reply);

// A submitted request.
struct Job {
    Blobs blobs;
    jobject future;  // global reference
    bool has_points;
};

void log(void* ctx, int32_t level, const char* message);
void complete(void* job, grape_status status, grape_buffer* reply, const grape_error* error);
void free_job(void* job);
int32_t report(void* progress, uint64_t points_done, uint64_t points_total);
grape_status embed(void* embedder, const grape_texts* texts, grape_vectors* vectors,
                   grape_error* error);
void free_reference(void* object);

}  // namespace grape::java
