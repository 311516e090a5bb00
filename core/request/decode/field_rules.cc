#include "core/request/decode/field_rules.h"

#include "core/base/limits.h"
#include "core/base/split.h"
#include "core/request/decode/message_fields.h"

namespace grape::request::decode {

using base::Status;
namespace limits = base::limits;

namespace {

constexpr std::string_view kCollection = "collection_name";

}  // namespace

std::vector<std::string_view> words_of(std::string_view text) {
    std::vector<std::string_view> out;
    while (!text.empty()) out.push_back(base::take_until(' ', text));
    return out;
}

bool has_word(std::string_view text, std::string_view word) {
    while (!text.empty()) {
        if (base::take_until(' ', text) == word) return true;
    }
    return false;
}

Status check_one_of(size_t set, const MessageType& type, const FieldPath& at) {
    if (type.one_of.empty() || set == 1) return {};
    std::string names;
    for (const std::string_view each : words_of(type.one_of)) {
        base::cat_append(names, base::cat(names.empty() ? "" : " and ", each));
    }
    return Status::make_invalid(set == 0 ? at.say("one of ", names, " is required")
                                         : at.say(names, ": give only one of them"));
}

bool inherit_collection(const Field& field, const Context& context, void* message) {
    if (field.name != kCollection || context.batch_collection == nullptr) return false;
    *static_cast<std::string*>(field.member(message)) = *context.batch_collection;
    return true;
}

void share_collection(const Field& field, Context& context, void* batch) {
    if (field.name != kCollection) return;
    const auto* const name = static_cast<const std::string*>(field.member(batch));
    context.batch_collection = name->empty() ? nullptr : name;
}

Status read_prefetches(const Place& place, const std::function<Status()>& read) {
    Context& context = place.context;
    if (context.prefetch_depth == limits::prefetch_depth_max) {
        return Status::make_limit(place.at.say("too many prefetches in prefetches (maximum ",
                                               limits::prefetch_depth_max, " levels)"));
    }
    ++context.prefetch_depth;
    const Status status = read();
    --context.prefetch_depth;
    return status;
}

Status take_prefetch(const Place& place) {
    if (place.context.prefetches_left == 0) {
        return Status::make_limit(place.at.say("too many prefetches in the request (maximum ",
                                               limits::prefetches_max, ")"));
    }
    --place.context.prefetches_left;
    return {};
}

Status check_writes(const Alternative& operation, const WriteOptions& options) {
    const Kind kind = kOperations[&operation - alternatives_of<RequestBody>().data()].kind;
    const std::string_view option = options.durability                ? "durability"
                                    : options.idempotency_key.empty() ? ""
                                                                      : "idempotency_key";
    if (has_write_options(kind) || option.empty()) return {};
    return Status::make_invalid(option, ": ", operation.name, " is not a write");
}

}  // namespace grape::request::decode
