// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.
#include "core/request/decode/message_fields.h"

#include "core/base/limits.h"
#include "core/request/decode/message_readers.h"

namespace grape::request::decode {

namespace limits = base::limits;

namespace {

constexpr Field kOptimize[] = {
    field<&Optimize::collection, as::CollectionName>("collection_name", 0),
};
constexpr Field kBeginTransaction[] = {
    field<&BeginTransaction::timeout_ms>("timeout_ms", 0,
                                         {.min = 1, .max = limits::transaction_timeout_ms_max}),
    field<&BeginTransaction::read_only>("read_only", 1),
};
constexpr Field kSetSavepoint[] = {
    field<&SetSavepoint::name, as::SavepointName>("name", 0, {.mandatory = true}),
};
constexpr Field kRollbackToSavepoint[] = {
    field<&RollbackToSavepoint::name, as::SavepointName>("name", 0, {.mandatory = true}),
};

}  // namespace

template <>
const MessageType& type_of<DatabaseInfo>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<DatabaseInfo>()};
    return type;
}

template <>
const MessageType& type_of<Flush>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<Flush>()};
    return type;
}

template <>
const MessageType& type_of<Optimize>() {
    static constexpr MessageType type{.fields = kOptimize, .finish = finisher<Optimize>()};
    return type;
}

template <>
const MessageType& type_of<PauseBackground>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<PauseBackground>()};
    return type;
}

template <>
const MessageType& type_of<ResumeBackground>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<ResumeBackground>()};
    return type;
}

template <>
const MessageType& type_of<VerifyDatabase>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<VerifyDatabase>()};
    return type;
}

template <>
const MessageType& type_of<BeginTransaction>() {
    static constexpr MessageType type{.fields = kBeginTransaction,
                                      .finish = finisher<BeginTransaction>()};
    return type;
}

template <>
const MessageType& type_of<CommitTransaction>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<CommitTransaction>()};
    return type;
}

template <>
const MessageType& type_of<RollbackTransaction>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<RollbackTransaction>()};
    return type;
}

template <>
const MessageType& type_of<SetSavepoint>() {
    static constexpr MessageType type{.fields = kSetSavepoint, .finish = finisher<SetSavepoint>()};
    return type;
}

template <>
const MessageType& type_of<RollbackToSavepoint>() {
    static constexpr MessageType type{.fields = kRollbackToSavepoint,
                                      .finish = finisher<RollbackToSavepoint>()};
    return type;
}

template <>
const MessageType& type_of<EraseDeleted>() {
    static constexpr MessageType type{.fields = {}, .finish = finisher<EraseDeleted>()};
    return type;
}

}  // namespace grape::request::decode
