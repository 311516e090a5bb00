#include "core/reply/reply_json.h"
#include "core/reply/json_parts.h"

namespace grape::reply {

using base::JsonWriter;

namespace {

std::string_view durability_name(request::Durability durability) {
    switch (durability) {
        case request::Durability::full:
            return "full";
        case request::Durability::group:
            return "group";
        case request::Durability::none:
            return "none";
    }
    return "";
}

void write_commit(const WriteReply& reply, JsonWriter& out) {
    out.begin_object();
    if (reply.pending) {
        out.key("operation_id").null();
        out.key("status").value("acknowledged").end_object();
        return;
    }
    if (!reply.boolean_result) {
        out.key("operation_id");
        if (reply.version != 0) {
            out.value(reply.version);
        } else {
            out.null();
        }
    }
    out.key("status").value("completed");
    out.key("durability").value(durability_name(reply.durability));
    out.key("commit").value(reply.commit);
    if (reply.repeated) out.key("repeated").value(true);
    if (reply.points) out.key("points").value(*reply.points);
    out.end_object();
}

}  // namespace

void write_json(const WriteReply& in, JsonWriter& out) {
    in.boolean_result ? static_cast<void>(out.value(in.existed)) : write_commit(in, out);
}

void write_result(const ReplyBody& body, JsonWriter& out) {
    std::visit([&out](const auto& each) { write_json(each, out); }, body);
}

void end_reply(const Reply& reply, JsonWriter& out) {
    const auto* write = std::get_if<WriteReply>(&reply.body);
    if (write != nullptr && write->boolean_result) write_commit(*write, out.key("grape"));
    if (const std::optional<uint64_t> reads = payload_reads(reply.body)) {
        out.key("usage").begin_object().key("payload_reads").value(*reads).end_object();
    }
    out.key("status").value("ok").key("time").value(reply.time_s).end_object();
}

std::string encode_reply_json(const Reply& reply) {
    std::string text;
    JsonWriter out(text);
    write_result(reply.body, out.begin_object().key("result"));
    end_reply(reply, out);
    return text;
}

}  // namespace grape::reply
