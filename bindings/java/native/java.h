// JNI, and the helpers that all files of the native code use.
#pragma once

#include <grape/grape.h>
#include <jni.h>

#include <new>
#include <string>
#include <string_view>

namespace grape::java {

// The classes and methods of the package that native code uses. They are looked up once, when the
// library is loaded.
struct Names {
    JavaVM* vm;
    jclass native;  // io.github.grapedb.Native, which has the first six methods
    jmethodID error, log, complete, embed, report, is_interrupted;
    jclass object, bytes, columns, vector_column;
    jmethodID make_columns, make_vector_column;
};
extern Names names;

// Thrown in C++ while an exception of Java is set, which the Java program then receives.
struct JavaException {};

// Returns the value that a function of JNI has returned.
template <typename T>
T checked(JNIEnv* env, T value) {
    if (env->ExceptionCheck()) throw JavaException();
    return value;
}

// Deletes the local references that are created during its lifetime, except the result of keep().
class Frame {
  public:
    explicit Frame(JNIEnv* env) : env_(env) {
        if (env->PushLocalFrame(kCapacity) != 0) throw JavaException();
    }
    ~Frame() {
        if (env_ != nullptr) env_->PopLocalFrame(nullptr);
    }
    Frame(const Frame&) = delete;
    Frame& operator=(const Frame&) = delete;

    // Ends the frame. Returns a new reference to the object.
    jobject keep(jobject object) {
        JNIEnv* const env = env_;
        env_ = nullptr;
        return env->PopLocalFrame(object);
    }

  private:
    static constexpr jint kCapacity = 32;

    JNIEnv* env_;
};

// Creates an array with the elements in `data`, such as a long[] with &JNIEnv::NewLongArray.
template <typename Array, typename Element>
Array make_array(JNIEnv* env, Array (JNIEnv::*create)(jsize),
                 void (JNIEnv::*fill)(Array, jsize, jsize, const Element*), const void* data,
                 size_t count) {
    if (count > INT32_MAX) throw std::bad_alloc();
    const jsize size = static_cast<jsize>(count);
    const Array array = checked(env, (env->*create)(size));
    (env->*fill)(array, 0, size, static_cast<const Element*>(data));
    return array;
}

inline jbyteArray make_bytes(JNIEnv* env, std::string_view text) {
    return make_array(env, &JNIEnv::NewByteArray, &JNIEnv::SetByteArrayRegion, text.data(),
                      text.size());
}

inline grape_db* as_db(jlong handle) {
    return reinterpret_cast<grape_db*>(handle);  // NOLINT(performance-no-int-to-ptr)
}

inline std::string as_string(JNIEnv* env, jbyteArray text) {
    const jsize size = env->GetArrayLength(text);
    std::string out(static_cast<size_t>(size), '\0');
    env->GetByteArrayRegion(text, 0, size, reinterpret_cast<jbyte*>(out.data()));
    return out;
}

// Runs the body of a native method. Exceptions of C++ become exceptions of Java.
template <typename Body>
auto run(JNIEnv* env, const Body& body) -> decltype(body()) {
    try {
        return body();
    } catch (const JavaException&) {
        return decltype(body())();
    } catch (const std::bad_alloc&) {
        env->ThrowNew(env->FindClass("java/lang/OutOfMemoryError"), "native memory of Grape");
        return decltype(body())();
    }
}

// Releases a reply when its function returns.
struct Reply : grape_buffer {
    Reply() : grape_buffer(GRAPE_BUFFER_INIT) {}
    ~Reply() { grape_buffer_release(this); }
    Reply(const Reply&) = delete;
    Reply& operator=(const Reply&) = delete;
};

// Converts a reply with points to a list of Columns. In pages and groups, ids and values are
// between them, as byte[]; Replies.java reads the lists.
jobjectArray make_points(JNIEnv* env, const grape_buffer& reply);

}  // namespace grape::java
