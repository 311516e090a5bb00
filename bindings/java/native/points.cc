// Converts points in replies to arrays, which Columns.java converts to objects. Few large arrays
// are much faster than many small objects, because each call of JNI takes some nanoseconds.
#include <cinttypes>
#include <cstdio>
#include <string>
#include <vector>

#include "bindings/java/native/java.h"
#include "schema/reply_generated.h"

namespace grape::java {
namespace {

// The following functions return null if the FlatBuffers vector is missing.

template <typename Element>
jlongArray make_longs(JNIEnv* env, const flatbuffers::Vector<Element>* values) {
    if (values == nullptr) return nullptr;
    return make_array(env, &JNIEnv::NewLongArray, &JNIEnv::SetLongArrayRegion, values->Data(),
                      values->size());
}

jintArray make_ints(JNIEnv* env, const flatbuffers::Vector<uint32_t>* values) {
    if (values == nullptr) return nullptr;
    return make_array(env, &JNIEnv::NewIntArray, &JNIEnv::SetIntArrayRegion, values->Data(),
                      values->size());
}

template <typename Element>
jfloatArray make_floats(JNIEnv* env, const flatbuffers::Vector<Element>* values) {
    if (values == nullptr) return nullptr;
    return make_array(env, &JNIEnv::NewFloatArray, &JNIEnv::SetFloatArrayRegion, values->Data(),
                      values->size() * sizeof(Element) / sizeof(jfloat));
}

jdoubleArray make_doubles(JNIEnv* env, const flatbuffers::Vector<double>* values) {
    if (values == nullptr) return nullptr;
    return make_array(env, &JNIEnv::NewDoubleArray, &JNIEnv::SetDoubleArrayRegion, values->Data(),
                      values->size());
}

// Strings one after another, with the position after each. Without strings, the arrays are null.
struct Texts {
    std::string bytes;
    std::vector<jint> ends;

    void add(std::string_view text) {
        bytes.append(text);
        if (bytes.size() > INT32_MAX) throw std::bad_alloc();
        ends.push_back(static_cast<jint>(bytes.size()));
    }
    jbyteArray make_text(JNIEnv* env) const {
        return ends.empty() ? nullptr : make_bytes(env, bytes);
    }
    jintArray make_ends(JNIEnv* env) const {
        if (ends.empty()) return nullptr;
        return make_array(env, &JNIEnv::NewIntArray, &JNIEnv::SetIntArrayRegion, ends.data(),
                          ends.size());
    }
};

// Ids, and values of groups, begin with a letter that says whether the rest is a number.
constexpr char kNumber = '#', kText = '"';

std::string id_text(const fb::PointId& id) {
    if (id.kind() == fb::IdKind::NUMBER) return kNumber + std::to_string(id.number());
    if (id.kind() == fb::IdKind::TEXT) return kText + id.text()->str();
    char text[38];
    const uint64_t high = id.uuid()->high(), low = id.uuid()->low();
    std::snprintf(text, sizeof text,
                  "%c%08" PRIx64 "-%04" PRIx64 "-%04" PRIx64 "-%04" PRIx64 "-%012" PRIx64, kText,
                  high >> 32, high >> 16 & 0xffff, high & 0xffff, low >> 48, low & 0xffffffffffff);
    return text;
}

std::string value_text(const fb::Scalar& value) {
    if (value.kind() == fb::ScalarKind::TEXT) return kText + value.text()->str();
    if (value.kind() == fb::ScalarKind::REAL) return {};  // Java reads it from `order_reals`
    if (value.kind() == fb::ScalarKind::UNSIGNED) {
        return kNumber + std::to_string(value.unsigned_integer());
    }
    return kNumber + std::to_string(value.integer());
}

jobject make_vector_column(JNIEnv* env, const fb::ReplyVectorColumn& column) {
    Frame frame(env);
    const jbyteArray name = make_bytes(env, {column.name()->c_str(), column.name()->size()});
    const jfloatArray data = make_floats(env, column.data());
    const jintArray points = make_ints(env, column.points());
    const jintArray counts = make_ints(env, column.counts());
    const jintArray indices = make_ints(env, column.indices());
    return frame.keep(checked(
        env, env->NewObject(names.vector_column, names.make_vector_column, name,
                            static_cast<jint>(column.dim()), data, points, counts, indices)));
}

// Returns an array with the result of `make(i)` for each i below `count`.
template <typename Make>
jobjectArray make_objects(JNIEnv* env, jclass type, size_t count, const Make& make) {
    const jsize size = static_cast<jsize>(count);
    const jobjectArray array = checked(env, env->NewObjectArray(size, type, nullptr));
    for (jsize i = 0; i < size; i++) {
        const jobject item = make(static_cast<flatbuffers::uoffset_t>(i));
        env->SetObjectArrayElement(array, i, item);
        env->DeleteLocalRef(item);
    }
    return array;
}

jobject make_columns(JNIEnv* env, const fb::Points* points) {
    if (points == nullptr) return nullptr;
    Frame frame(env);
    Texts ids, payloads;
    if (points->ids() != nullptr) {
        for (const fb::PointId* id : *points->ids()) ids.add(id_text(*id));
    }
    if (points->payloads() != nullptr) {
        for (const auto* each : *points->payloads()) payloads.add({each->c_str(), each->size()});
    }
    const auto* columns = points->vectors();
    const jlongArray numbers = make_longs(env, points->numbers());
    const jbyteArray id_text = ids.make_text(env);
    const jintArray id_ends = ids.make_ends(env);
    const jlongArray versions = make_longs(env, points->versions());
    const jfloatArray scores = make_floats(env, points->scores());
    const jbyteArray payload_text = payloads.make_text(env);
    const jintArray payload_ends = payloads.make_ends(env);
    const jlongArray order_integers = make_longs(env, points->order_integers());
    const jdoubleArray order_reals = make_doubles(env, points->order_reals());
    const auto* exact = points->order_values();
    const jobjectArray order_texts =
        exact == nullptr ? nullptr : make_objects(env, names.object, exact->size(), [&](auto i) {
            return make_bytes(env, value_text(*exact->Get(i)));
        });
    const jobjectArray vectors =
        columns == nullptr ? nullptr
                           : make_objects(env, names.vector_column, columns->size(), [&](auto i) {
                                 return make_vector_column(env, *columns->Get(i));
                             });
    return frame.keep(
        checked(env, env->NewObject(names.columns, names.make_columns, numbers, id_text, id_ends,
                                    versions, scores, payload_text, payload_ends, order_integers,
                                    order_reals, order_texts, vectors)));
}

jobjectArray make_page(JNIEnv* env, const fb::ScrollReply& reply) {
    const fb::PointId* const next = reply.next_page_offset();
    return make_objects(env, names.object, 2, [&](auto i) -> jobject {
        if (i == 0) return make_columns(env, reply.points());
        return next == nullptr ? nullptr : make_bytes(env, id_text(*next));
    });
}

jobjectArray make_groups(JNIEnv* env, const fb::GroupsReply& reply) {
    return make_objects(env, names.object, reply.groups()->size() * 3, [&](auto i) -> jobject {
        const fb::Group& group = *reply.groups()->Get(i / 3);
        if (i % 3 == 0) return make_bytes(env, value_text(*group.value()));
        return make_columns(env, i % 3 == 1 ? group.points() : group.lookup());
    });
}

}  // namespace

jobjectArray make_points(JNIEnv* env, const grape_buffer& buffer) {
    const fb::Reply& reply = *fb::GetReply(buffer.data);
    const auto single = [&](const fb::Points* points) {
        return make_objects(env, names.object, 1, [&](auto) { return make_columns(env, points); });
    };
    switch (reply.body_type()) {
        case fb::ReplyBody::PointsReply:
            return single(reply.body_as_PointsReply()->points());
        case fb::ReplyBody::QueryReply:
            return single(reply.body_as_QueryReply()->points());
        case fb::ReplyBody::ScrollReply:
            return make_page(env, *reply.body_as_ScrollReply());
        case fb::ReplyBody::GroupsReply:
            return make_groups(env, *reply.body_as_GroupsReply());
        case fb::ReplyBody::QueryBatchReply: {
            const auto& results = *reply.body_as_QueryBatchReply()->results();
            return make_objects(env, names.object, results.size(), [&](auto i) {
                return make_columns(env, results.Get(i)->points());
            });
        }
        default:
            return nullptr;  // the package asks for points only if there are some
    }
}

}  // namespace grape::java
