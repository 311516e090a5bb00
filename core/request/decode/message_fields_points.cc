// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.
#include "core/request/decode/message_fields.h"

#include "core/base/limits.h"
#include "core/request/decode/message_readers.h"

namespace grape::request::decode {

namespace limits = base::limits;

namespace {

constexpr Field kPointInput[] = {
    field<&PointInput::id>("id", 0, {.mandatory = true}),
    field<&PointInput::vectors>("vector", 1, {.alias = "vectors"}),
    field<&PointInput::payload, as::Payload>("payload", 2),
    field<&PointInput::if_version>("if_version", 3),
};
constexpr Field kUpsertPoints[] = {
    field<&UpsertPoints::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    field<&UpsertPoints::points, as::Points>("points", 1),
    field<&UpsertPoints::points, as::Columns>("batch", 2),
    field<&UpsertPoints::mode>("update_mode", 3),
    field<&UpsertPoints::update_filter, as::UpdateFilter>("update_filter", 4),
};
constexpr Field kPointSelection[] = {
    field<&PointSelection::ids>("points", 0),
    field<&PointSelection::filter, as::SelectionFilter>("filter", 1),
    field<&PointSelection::if_version>("if_version", 2),
};
constexpr Field kDeletePoints[] = {
    field<&DeletePoints::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    inlined<&DeletePoints::selection>("selection", 1),
};
constexpr Field kUpdateVectors[] = {
    field<&UpdateVectors::collection, as::CollectionName>("collection_name", 0,
                                                          {.mandatory = true}),
    field<&UpdateVectors::points, as::PointVectors>("points", 1, {.mandatory = true}),
    field<&UpdateVectors::update_filter, as::UpdateFilter>("update_filter", 2),
};
constexpr Field kDeleteVectors[] = {
    field<&DeleteVectors::collection, as::CollectionName>("collection_name", 0,
                                                          {.mandatory = true}),
    inlined<&DeleteVectors::selection>("selection", 1),
    field<&DeleteVectors::names, as::VectorNames>("vector", 2, {.mandatory = true}),
};
constexpr Field kSetPayload[] = {
    field<&SetPayload::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    inlined<&SetPayload::selection>("selection", 1),
    field<&SetPayload::payload, as::Object>("payload", 2, {.mandatory = true}),
    field<&SetPayload::key, as::Path>("key", 3),
};
constexpr Field kOverwritePayload[] = {
    field<&OverwritePayload::collection, as::CollectionName>("collection_name", 0,
                                                             {.mandatory = true}),
    inlined<&OverwritePayload::selection>("selection", 1),
    field<&OverwritePayload::payload, as::Object>("payload", 2, {.mandatory = true}),
};
constexpr Field kDeletePayload[] = {
    field<&DeletePayload::collection, as::CollectionName>("collection_name", 0,
                                                          {.mandatory = true}),
    inlined<&DeletePayload::selection>("selection", 1),
    field<&DeletePayload::keys, as::Paths>("keys", 2, {.mandatory = true}),
};
constexpr Field kClearPayload[] = {
    field<&ClearPayload::collection, as::CollectionName>("collection_name", 0, {.mandatory = true}),
    inlined<&ClearPayload::selection>("selection", 1),
};
constexpr Field kBatchUpdate[] = {
    field<&BatchUpdate::collection, as::CollectionName>("collection_name", 0),
    field<&BatchUpdate::operations>("operations", 1,
                                    {.mandatory = true, .max = limits::operations_per_batch_max}),
};

}  // namespace

template <>
const MessageType& type_of<PointInput>() {
    static constexpr MessageType type{.fields = kPointInput, .finish = finisher<PointInput>()};
    return type;
}

template <>
const MessageType& type_of<UpsertPoints>() {
    static constexpr MessageType type{.fields = kUpsertPoints,
                                      .one_of = "points batch",
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<UpsertPoints>()};
    return type;
}

template <>
const MessageType& type_of<PointSelection>() {
    static constexpr MessageType type{
        .fields = kPointSelection, .one_of = "points filter", .finish = finisher<PointSelection>()};
    return type;
}

template <>
const MessageType& type_of<DeletePoints>() {
    static constexpr MessageType type{.fields = kDeletePoints,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<DeletePoints>()};
    return type;
}

template <>
const MessageType& type_of<UpdateVectors>() {
    static constexpr MessageType type{.fields = kUpdateVectors,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<UpdateVectors>()};
    return type;
}

template <>
const MessageType& type_of<DeleteVectors>() {
    static constexpr MessageType type{.fields = kDeleteVectors,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<DeleteVectors>()};
    return type;
}

template <>
const MessageType& type_of<SetPayload>() {
    static constexpr MessageType type{.fields = kSetPayload,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<SetPayload>()};
    return type;
}

template <>
const MessageType& type_of<OverwritePayload>() {
    static constexpr MessageType type{.fields = kOverwritePayload,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key key",
                                      .finish = finisher<OverwritePayload>()};
    return type;
}

template <>
const MessageType& type_of<DeletePayload>() {
    static constexpr MessageType type{.fields = kDeletePayload,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<DeletePayload>()};
    return type;
}

template <>
const MessageType& type_of<ClearPayload>() {
    static constexpr MessageType type{.fields = kClearPayload,
                                      .ignored = "wait ordering timeout",
                                      .unsupported = "shard_key",
                                      .finish = finisher<ClearPayload>()};
    return type;
}

template <>
const MessageType& type_of<BatchUpdate>() {
    static constexpr MessageType type{.fields = kBatchUpdate,
                                      .ignored = "wait ordering timeout",
                                      .is_batch = true,
                                      .finish = finisher<BatchUpdate>()};
    return type;
}

template <>
std::span<const Alternative> alternatives_of<PointOperation>() {
    static constexpr Alternative list[] = {
        {.name = "upsert",
         .type = type_of<UpsertPoints>,
         .emplace = emplace<PointOperation, UpsertPoints>},
        {.name = "delete",
         .type = type_of<DeletePoints>,
         .emplace = emplace<PointOperation, DeletePoints>},
        {.name = "update_vectors",
         .type = type_of<UpdateVectors>,
         .emplace = emplace<PointOperation, UpdateVectors>},
        {.name = "delete_vectors",
         .type = type_of<DeleteVectors>,
         .emplace = emplace<PointOperation, DeleteVectors>},
        {.name = "set_payload",
         .type = type_of<SetPayload>,
         .emplace = emplace<PointOperation, SetPayload>},
        {.name = "overwrite_payload",
         .type = type_of<OverwritePayload>,
         .emplace = emplace<PointOperation, OverwritePayload>},
        {.name = "delete_payload",
         .type = type_of<DeletePayload>,
         .emplace = emplace<PointOperation, DeletePayload>},
        {.name = "clear_payload",
         .type = type_of<ClearPayload>,
         .emplace = emplace<PointOperation, ClearPayload>},
    };
    return list;
}

}  // namespace grape::request::decode
