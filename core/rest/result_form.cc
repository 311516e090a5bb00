#include "core/rest/result_form.h"

#include <map>
#include <vector>

#include "core/reply/json_parts.h"
#include "core/reply/reply_json.h"
#include "core/rest/collection_form.h"
#include "core/rest/key_routes.h"

namespace grape::rest {

using base::JsonWriter;

namespace {

void write_offsets(const reply::MatrixReply& matrix, JsonWriter& out) {
    std::map<payload::PointId, uint64_t> places;
    std::vector<payload::PointId> ids;  // in the order of their first use
    out.begin_object();
    for (const auto& [name, side] : {std::pair{"offsets_row", &reply::MatrixReply::Pair::a},
                                     std::pair{"offsets_col", &reply::MatrixReply::Pair::b}}) {
        out.key(name).begin_array();
        for (const reply::MatrixReply::Pair& pair : matrix.pairs) {
            const auto [found, is_new] = places.emplace(pair.*side, ids.size());
            if (is_new) ids.push_back(pair.*side);
            out.value(found->second);
        }
        out.end_array();
    }
    out.key("scores").begin_array();
    for (const reply::MatrixReply::Pair& pair : matrix.pairs) out.value(pair.score);
    reply::write_json(ids, out.end_array().key("ids"));
    out.end_object();
}

void write_shards(const reply::CollectionInfo& info, JsonWriter& out) {
    out.begin_object().key("peer_id").value(uint64_t{0}).key("shard_count").value(uint64_t{1});
    out.key("local_shards").begin_array().begin_object().key("shard_id").value(uint64_t{0});
    out.key("points_count").value(info.points_count);
    out.key("state").value("Active").end_object().end_array();
    out.key("remote_shards").begin_array().end_array();
    out.key("shard_transfers").begin_array().end_array().end_object();
}

void write_in_form(const reply::ReplyBody& body, ResultForm form, size_t operations,
                   JsonWriter& out) {
    switch (form) {
        case ResultForm::unchanged:
            return reply::write_result(body, out);
        case ResultForm::first:
            return write_json(std::get<reply::PointsReply>(body).points.at(0), out);
        case ResultForm::points:
            return write_json(std::get<reply::QueryReply>(body).points, out);
        case ResultForm::offsets:
            return write_offsets(std::get<reply::MatrixReply>(body), out);
        case ResultForm::shards:
            return write_shards(std::get<reply::CollectionInfo>(body), out);
        case ResultForm::collection:
            out.value(collection_result(std::get<reply::CollectionInfo>(body)));
            return;
        case ResultForm::shard_keys:
            return write_shard_keys(std::get<reply::CollectionInfo>(body), out);
        case ResultForm::points_of_each:
            out.begin_array();
            for (const auto& each : std::get<reply::QueryBatchReply>(body).results)
                write_json(each.points, out);
            out.end_array();
            return;
        case ResultForm::repeated:
            out.begin_array();
            for (size_t i = 0; i < operations; ++i) reply::write_result(body, out);
            out.end_array();
            return;
    }
}

// Visits each part of a reply that can contain an id.
struct StandardIds {
    void operator()(payload::PointId& id) const {
        if (id.spelling() != 0) id = id.without_spelling();
    }
    template <typename Item>
    void operator()(std::vector<Item>& items) const {
        for (Item& each : items) (*this)(each);
    }
    template <typename Item>
    void operator()(std::optional<Item>& item) const {
        if (item) (*this)(*item);
    }
    void operator()(reply::ReplyPoint& point) const { visit(point.id); }
    void operator()(reply::ScoredPoint& hit) const { visit(hit.point); }
    void operator()(reply::PointsReply& found) const { visit(found.points); }
    void operator()(reply::ScrollReply& page) const { visit(page.points, page.next_page_offset); }
    void operator()(reply::QueryReply& found) const { visit(found.points); }
    void operator()(reply::QueryBatchReply& batch) const { visit(batch.results); }
    void operator()(reply::GroupsReply& found) const { visit(found.groups); }
    void operator()(reply::GroupsReply::Group& group) const { visit(group.points, group.lookup); }
    void operator()(reply::MatrixReply& matrix) const { visit(matrix.pairs); }
    void operator()(reply::MatrixReply::Pair& pair) const { visit(pair.a, pair.b); }
    void operator()(reply::PairsReply& page) const { visit(page.a, page.b, page.next_page_offset); }
    void operator()(reply::ChangesReply& changes) const { visit(changes.commits); }
    void operator()(reply::ChangesReply::Commit& commit) const {
        visit(commit.upserted, commit.deleted);
    }
    template <typename Other>
    void operator()(Other& /*without_ids*/) const {}

    template <typename... Parts>
    void visit(Parts&... parts) const {
        ((*this)(parts), ...);
    }
};

}  // namespace

void use_standard_ids(reply::ReplyBody& body) {
    std::visit(StandardIds(), body);
}

void write_reply(const reply::Reply& reply, ResultForm form, size_t operations, JsonWriter& out) {
    write_in_form(reply.body, form, operations, out.begin_object().key("result"));
    reply::end_reply(reply, out);
}

}  // namespace grape::rest
