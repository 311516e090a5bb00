// The native methods of Native.java: grape.h with Java's types.
#include <cstring>
#include <memory>
#include <optional>
#include <string>

#include "bindings/java/native/callbacks.h"

namespace grape::java {

Names names;

namespace {

// A text that may be null.
class OptionalText {
  public:
    OptionalText(JNIEnv* env, jbyteArray text) {
        if (text != nullptr) text_ = as_string(env, text);
    }
    const char* c_str() const { return text_ ? text_->c_str() : nullptr; }

  private:
    std::optional<std::string> text_;
};

// Returns a global reference, which stays valid after the native method has returned.
jobject keep(JNIEnv* env, jobject object) {
    const jobject kept = env->NewGlobalRef(object);
    if (kept == nullptr) throw std::bad_alloc();
    return kept;
}

// --- loading ---

jclass find_class(JNIEnv* env, const char* name) {
    return static_cast<jclass>(keep(env, checked(env, env->FindClass(name))));
}

void find_names(JNIEnv* env) {
    names.native = find_class(env, "io/github/grapedb/Native");
    names.object = find_class(env, "java/lang/Object");
    names.bytes = find_class(env, "[B");
    names.columns = find_class(env, "io/github/grapedb/Columns");
    names.vector_column = find_class(env, "io/github/grapedb/Columns$VectorColumn");
    const auto method = [&](const char* name, const char* type) {
        return checked(env, env->GetStaticMethodID(names.native, name, type));
    };
    names.error = method("error", "(II[B[B[B)Lio/github/grapedb/GrapeException;");
    names.log = method("log", "(I[B)V");
    names.complete = method("complete", "(Lio/github/grapedb/Submitted;Ljava/lang/Object;)V");
    names.embed = method("embed", "(Lio/github/grapedb/Embedder;[[BZ)Ljava/lang/Object;");
    names.report = method("report", "(Lio/github/grapedb/Progress;JJ)Z");
    names.is_interrupted = method("isInterrupted", "()Z");
    names.make_columns = checked(
        env,
        env->GetMethodID(
            names.columns, "<init>",
            "([J[B[I[J[F[B[I[J[D[Ljava/lang/Object;[Lio/github/grapedb/Columns$VectorColumn;)V"));
    names.make_vector_column =
        checked(env, env->GetMethodID(names.vector_column, "<init>", "([BI[F[I[I[I)V"));
}

}  // namespace

extern "C" {

JNIEXPORT jint JNICALL JNI_OnLoad(JavaVM* vm, void*) {
    void* env = nullptr;
    if (vm->GetEnv(&env, JNI_VERSION_1_6) != JNI_OK) return JNI_ERR;
    names.vm = vm;
    try {
        find_names(static_cast<JNIEnv*>(env));
    } catch (const JavaException&) {
        return JNI_ERR;
    } catch (const std::bad_alloc&) {
        return JNI_ERR;
    }
    return JNI_VERSION_1_6;
}

// Returns the version of the library. If the library is too old for this package, returns a
// question mark and the version that the package was compiled for.
JNIEXPORT jbyteArray JNICALL Java_io_github_grapedb_Native_version(JNIEnv* env, jclass) {
    return run(env, [&] {
        if (grape_abi_version() >= GRAPE_API_VERSION) return make_bytes(env, grape_version());
        return make_bytes(env, "?" GRAPE_VERSION_STRING);
    });
}

JNIEXPORT jlong JNICALL Java_io_github_grapedb_Native_open(JNIEnv* env, jclass, jbyteArray path,
                                                           jlong flags, jint durability,
                                                           jint delay_ms, jint threads_max,
                                                           jint waiting_max, jlong memory_max,
                                                           jbyteArray key, jint build_threads_max,
                                                           jbyteArray archive) {
    return run(env, [&]() -> jlong {
        const OptionalText key_text(env, key), archive_text(env, archive);
        grape_open_options options = GRAPE_OPEN_OPTIONS_INIT;
        options.archive = archive_text.c_str();
        options.flags = static_cast<uint64_t>(flags);
        options.durability = durability;
        options.group_delay_ms = static_cast<uint32_t>(delay_ms);
        options.log = log;
        options.submit_threads_max = static_cast<uint32_t>(threads_max);
        options.submit_waiting_max = static_cast<uint32_t>(waiting_max);
        options.memory_bytes_max = static_cast<uint64_t>(memory_max);
        options.key = key_text.c_str();
        options.build_threads_max = static_cast<uint64_t>(build_threads_max);
        grape_db* db = nullptr;
        call(env, grape_open, as_string(env, path).c_str(), &options, &db);
        return reinterpret_cast<jlong>(db);
    });
}

JNIEXPORT void JNICALL Java_io_github_grapedb_Native_close(JNIEnv* env, jclass, jlong db) {
    run(env, [&] { call(env, grape_close, as_db(db)); });
}

JNIEXPORT void JNICALL Java_io_github_grapedb_Native_releaseMemory(JNIEnv* env, jclass, jlong db) {
    run(env, [&] { call(env, grape_release_memory, as_db(db)); });
}

JNIEXPORT jobject JNICALL Java_io_github_grapedb_Native_request(JNIEnv* env, jclass, jlong db,
                                                                jboolean has_points,
                                                                jbyteArray json,
                                                                jobjectArray arrays,
                                                                jlongArray shapes) {
    return run(env, [&]() -> jobject {
        const std::string message = as_string(env, json);
        const Blobs blobs(env, arrays, shapes);
        Reply reply;
        call(env, grape_request, as_db(db), has_points ? GRAPE_MIXED : GRAPE_JSON, message.data(),
             message.size(), blobs.data(), blobs.size(), &reply);
        return make_reply(env, has_points, reply);
    });
}

JNIEXPORT jlong JNICALL Java_io_github_grapedb_Native_submit(JNIEnv* env, jclass, jlong db,
                                                             jboolean has_points, jbyteArray json,
                                                             jobjectArray arrays, jlongArray shapes,
                                                             jobject future) {
    return run(env, [&]() -> jlong {
        const std::string message = as_string(env, json);
        Blobs blobs(env, arrays, shapes);
        auto job = std::make_unique<Job>(Job{std::move(blobs), nullptr, has_points != 0});
        job->future = keep(env, future);
        const grape_blob* const data = job->blobs.data();
        const size_t count = job->blobs.size();
        uint64_t ticket = 0;
        call(env, grape_submit, as_db(db), has_points ? GRAPE_MIXED : GRAPE_JSON, message.data(),
             message.size(), data, count, complete, job.release(), free_job, &ticket);
        return static_cast<jlong>(ticket);
    });
}

JNIEXPORT void JNICALL Java_io_github_grapedb_Native_cancel(JNIEnv*, jclass, jlong db,
                                                            jlong ticket) {
    grape_interrupt(as_db(db), static_cast<uint64_t>(ticket), nullptr);
}

JNIEXPORT jboolean JNICALL Java_io_github_grapedb_Native_isStopped(JNIEnv*, jclass) {
    return grape_is_stopped() != 0 ? JNI_TRUE : JNI_FALSE;
}

JNIEXPORT void JNICALL Java_io_github_grapedb_Native_backup(JNIEnv* env, jclass, jlong db,
                                                            jbyteArray path, jbyteArray collection,
                                                            jbyteArray key, jobject progress) {
    run(env, [&] {
        const OptionalText name(env, collection), key_text(env, key);
        grape_backup_options options = GRAPE_BACKUP_OPTIONS_INIT;
        options.collection = name.c_str();
        options.key = key_text.c_str();
        options.progress = report;
        options.progress_ctx = progress;
        call(env, grape_backup, as_db(db), as_string(env, path).c_str(), &options);
    });
}

JNIEXPORT jbyteArray JNICALL Java_io_github_grapedb_Native_restore(JNIEnv* env, jclass, jlong db,
                                                                   jbyteArray source,
                                                                   jbyteArray options) {
    return run(env, [&] {
        Reply reply;
        call(env, grape_restore, as_db(db), as_string(env, source).c_str(),
             as_string(env, options).c_str(), &reply);
        return make_bytes(env, {reply.data, reply.size});
    });
}

JNIEXPORT jbyteArray JNICALL Java_io_github_grapedb_Native_health(JNIEnv* env, jclass, jlong db) {
    return run(env, [&] {
        Reply reply;
        call(env, grape_health, as_db(db), nullptr, &reply);
        return make_bytes(env, {reply.data, reply.size});
    });
}

JNIEXPORT jbyteArray JNICALL Java_io_github_grapedb_Native_rest(JNIEnv* env, jclass, jlong db,
                                                                jbyteArray method, jbyteArray path,
                                                                jbyteArray query, jbyteArray body,
                                                                jintArray http_status) {
    return run(env, [&] {
        const std::string content = as_string(env, body);
        int32_t status = 0;
        Reply reply;
        call(env, grape_rest, as_db(db), as_string(env, method).c_str(),
             as_string(env, path).c_str(), as_string(env, query).c_str(), content.data(),
             content.size(), &status, &reply);
        const jint value = status;
        env->SetIntArrayRegion(http_status, 0, 1, &value);
        return make_bytes(env, {reply.data, reply.size});
    });
}

JNIEXPORT void JNICALL Java_io_github_grapedb_Native_registerEmbedder(JNIEnv* env, jclass, jlong db,
                                                                      jbyteArray model,
                                                                      jobject embedder) {
    run(env, [&] {
        const std::string name = as_string(env, model);
        if (embedder == nullptr) {
            call(env, grape_register_embedder, as_db(db), name.c_str(), nullptr, nullptr, nullptr);
        } else {
            call(env, grape_register_embedder, as_db(db), name.c_str(), embed, keep(env, embedder),
                 free_reference);
        }
    });
}

}  // extern "C"

}  // namespace grape::java
