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

void write_strings(const std::vector<std::string>& strings, JsonWriter& out) {
    out.begin_array();
    for (const std::string& text : strings) out.value(std::string_view(text));
    out.end_array();
}

void write_id_list(const std::vector<payload::PointId>& ids, JsonWriter& out) {
    out.begin_array();
    for (const payload::PointId& id : ids) write_id(id, out);
    out.end_array();
}

// Writes the value of "result"; one function for each kind of reply.
struct ResultWriter {
    JsonWriter& out;

    void operator()(const WriteReply& reply) const {
        if (reply.boolean_result) {
            out.value(reply.existed);
        } else {
            write_commit(reply);
        }
    }
    void operator()(const TransactionReply& reply) const {
        out.begin_object();
        out.key("transaction").value(reply.transaction);
        out.key("view").value(reply.view);
        out.key("operations").value(reply.operations);
        out.end_object();
    }
    void operator()(const PointsReply& reply) const { write_points(reply.points, out); }
    void operator()(const ScrollReply& reply) const {
        out.begin_object().key("points");
        write_points(reply.points, out);
        out.key("next_page_offset");
        if (reply.next_page_offset) {
            write_id(*reply.next_page_offset, out);
        } else {
            out.null();
        }
        out.end_object();
    }
    void operator()(const CountReply& reply) const {
        out.begin_object().key("count").value(reply.count).end_object();
    }
    void operator()(const QueryReply& reply) const { write_query(reply, out); }
    void operator()(const QueryBatchReply& reply) const {
        out.begin_array();
        for (const QueryReply& result : reply.results) write_query(result, out);
        out.end_array();
    }
    void operator()(const GroupsReply& reply) const { write_groups(reply, out); }
    void operator()(const MatrixReply& reply) const { write_matrix(reply, out); }
    void operator()(const FacetReply& reply) const { write_facet(reply, out); }
    void operator()(const ChangesReply& reply) const {
        out.begin_object().key("commits").begin_array();
        for (const ChangesReply::Commit& each : reply.commits) {
            out.begin_object().key("version").value(each.version).key("commit").value(each.commit);
            write_id_list(each.upserted, out.key("upserted"));
            write_id_list(each.deleted, out.key("deleted"));
            out.key("vector_deleted").value(each.vector_deleted);
            out.key("complete").value(each.complete).end_object();
        }
        out.end_array().key("position").value(std::string_view(reply.position)).end_object();
    }
    void operator()(const ExplainReply& reply) const { write_explain(reply, out); }
    void operator()(const CollectionInfo& reply) const { write_collection_info(reply, out); }
    void operator()(const CollectionNames& reply) const {
        out.begin_object().key("collections").begin_array();
        for (const std::string& name : reply.names) {
            out.begin_object().key("name").value(std::string_view(name)).end_object();
        }
        out.end_array().end_object();
    }
    void operator()(const ExistsReply& reply) const {
        out.begin_object().key("exists").value(reply.exists).end_object();
    }
    void operator()(const AliasesReply& reply) const {
        out.begin_object().key("aliases").begin_array();
        for (const auto& [alias, collection] : reply.aliases) {
            out.begin_object();
            out.key("alias_name").value(std::string_view(alias));
            out.key("collection_name").value(std::string_view(collection));
            out.end_object();
        }
        out.end_array().end_object();
    }
    void operator()(const DatabaseInfoReply& reply) const { write_database_info(reply, out); }
    void operator()(const VerifyReply& reply) const {
        out.begin_object();
        out.key("files").value(reply.files);
        out.key("pages").value(reply.pages);
        out.key("keys").value(reply.keys);
        out.key("points").value(reply.points);
        out.key("commits").value(reply.commits);
        out.key("problems");
        write_strings(reply.problems, out);
        out.end_object();
    }

    void write_commit(const WriteReply& reply) const {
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
};

}  // namespace

std::string encode_reply_json(const Reply& reply) {
    std::string text;
    JsonWriter out(text);
    out.begin_object().key("result");
    std::visit(ResultWriter{out}, reply.body);
    const auto* write = std::get_if<WriteReply>(&reply.body);
    if (write != nullptr && write->boolean_result) {
        out.key("grape");
        ResultWriter{out}.write_commit(*write);
    }
    if (const std::optional<uint64_t> reads = payload_reads(reply.body)) {
        out.key("usage").begin_object().key("payload_reads").value(*reads).end_object();
    }
    out.key("status").value("ok").key("time").value(reply.time_s).end_object();
    return text;
}

}  // namespace grape::reply
