#include "core/request/decode/flat_message.h"

#include "core/request/decode/field_rules.h"
#include "core/request/validate.h"

namespace grape::request::decode {

using base::Status;
using flatbuffers::Table;

namespace {

// Some languages always write strings, so an empty one means the same as a missing one.
bool is_set(const Table* table, const Field& field) {
    return table != nullptr && table->GetOptionalFieldOffset(FlatField::slot_of(field.id)) != 0 &&
           !(field.is_text && FlatField(*table, field.id).text().empty());
}

Status read_inlined(const Table* table, const FieldPath& at, const Field& field, Context& context,
                    void* message) {
    const Table* child = is_set(table, field) ? FlatField(*table, field.id).table() : nullptr;
    return read_table(child, at, field.inlined(), context, field.member(message));
}

Status read_field(const Table* table, const FieldPath& at, const Field& field, Context& context,
                  void* message) {
    const FieldPath here(at, field.name.empty() ? "name" : field.name);
    if (is_set(table, field)) {
        return field.from_flat(FlatField(*table, field.id), {here, context, field.rules}, message);
    }
    if (inherit_collection(field, context, message) || !field.rules.mandatory) return {};
    return here.missing();
}

Status check_one_of_fields(const Table* table, const FieldPath& at, const MessageType& type) {
    if (type.one_of.empty()) return {};
    size_t set = 0;
    for (const Field& field : type.fields) {
        set += size_t{has_word(type.one_of, field.name) && is_set(table, field)};
    }
    return check_one_of(set, type, at);
}

}  // namespace

Status read_table(const Table* table, const FieldPath& at, const MessageType& type,
                  Context& context, void* message) {
    GRAPE_TRY(check_one_of_fields(table, at, type));
    for (const Field& field : type.fields) {
        GRAPE_TRY(field.inlined != nullptr ? read_inlined(table, at, field, context, message)
                                           : read_field(table, at, field, context, message));
        if (type.is_batch) share_collection(field, context, message);
    }
    return type.finish == nullptr ? Status() : type.finish(message, at);
}

Status read_union(const Table* table, const Place& place, std::span<const Alternative> alternatives,
                  void* variant) {
    const FlatField value(*table, 1);
    const uint8_t kind = value.union_type();
    if (kind == 0 || kind > alternatives.size()) return unknown_kind(kind, place.at);
    const Alternative& found = alternatives[kind - 1u];
    return read_table(value.table(), FieldPath(place.at, found.name), found.type(), place.context,
                      found.emplace(variant));
}

Status for_each_item(const FlatField& list, const Place& place, const ReadTable& read) {
    const auto& tables = list.list<flatbuffers::Offset<Table>>();
    GRAPE_TRY(check_count(tables.size(), place.rules.max, place.at));
    for (uint32_t i = 0; i < tables.size(); ++i) {
        GRAPE_TRY(read(tables.Get(i), {FieldPath(place.at, i), place.context}));
    }
    return {};
}

Status unknown_kind(uint64_t kind, const FieldPath& at) {
    if (kind == 0) return at.missing();
    return Status::make_unsupported(at.say("kind ", kind, " is not known to this version"));
}

}  // namespace grape::request::decode
