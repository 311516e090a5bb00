// Native.search(): a search for a dense vector, as FlatBuffers.
#include <bit>
#include <vector>

#include "bindings/java/native/callbacks.h"
#include "schema/reply_generated.h"
#include "schema/request_generated.h"

namespace grape::java {
namespace {

// Hits with only numbers become one long[], because each object that JNI creates costs as much as
// ten that Java does.
jobject make_hits(JNIEnv* env, const grape_buffer& reply) {
    const fb::Points& points = *fb::GetReply(reply.data)->body_as_QueryReply()->points();
    if (points.numbers() == nullptr || points.payloads() != nullptr) return make_points(env, reply);
    std::vector<uint64_t> table;
    table.reserve(size_t{3} * points.count());
    for (uint32_t i = 0; i < points.count(); i++) {
        table.insert(table.end(), {points.numbers()->Get(i), points.versions()->Get(i),
                                   std::bit_cast<uint32_t>(points.scores()->Get(i))});
    }
    return make_array(env, &JNIEnv::NewLongArray, &JNIEnv::SetLongArrayRegion, table.data(),
                      table.size());
}

}  // namespace

// Returns null if the vector is too long to copy.
extern "C" JNIEXPORT jobject JNICALL Java_io_github_grapedb_Native_search(
    JNIEnv* env, jclass, jlong db, jlong transaction, jbyteArray collection, jfloatArray vector,
    jbyteArray vector_name, jbyteArray filter, jlong limit, jlong offset, jboolean has_payload) {
    return run(env, [&]() -> jobject {
        const jsize dim = env->GetArrayLength(vector);
        if (dim > 65536) return nullptr;  // the limit of grape.h
        flatbuffers::FlatBufferBuilder out(1024);
        const auto text = [&](jbyteArray bytes) {
            const std::string value = bytes == nullptr ? "" : as_string(env, bytes);
            return value.empty() ? 0 : out.CreateString(value);
        };
        uint8_t* floats = nullptr;  // aligned, because they are the first in the buffer
        const auto data =
            out.CreateUninitializedVector(static_cast<size_t>(dim) * sizeof(jfloat), &floats);
        env->GetFloatArrayRegion(vector, 0, dim, reinterpret_cast<jfloat*>(floats));
        const auto query = fb::CreateDenseVector(out, 0, data);
        const auto payload = has_payload ? fb::CreateSelector(out, fb::SelectorKind::ALL) : 0;
        const auto body =
            fb::CreateQueryPoints(out, text(collection), fb::Query::DenseVector, query.Union(),
                                  text(vector_name), static_cast<uint64_t>(limit),
                                  static_cast<uint64_t>(offset), {}, 0, text(filter), payload);
        fb::RequestBuilder request(out);
        request.add_body_type(fb::RequestBody::QueryPoints);
        request.add_body(body.Union());
        if (transaction != 0) request.add_transaction(static_cast<uint64_t>(transaction));
        fb::FinishRequestBuffer(out, request.Finish());
        Reply reply;
        call(env, grape_request, as_db(db), GRAPE_FLATBUFFERS, out.GetBufferPointer(),
             out.GetSize(), nullptr, size_t{0}, &reply);
        return make_hits(env, reply);
    });
}

}  // namespace grape::java
