#include "core/rest/keyed_reply.h"

#include <map>
#include <unordered_set>
#include <utility>

#include "core/rest/keyed_request.h"

namespace grape::rest {

using base::Status;
using payload::PointId;
using request::plain_id;

namespace {

class KeyShower {
  public:
    // Returns false if an earlier point had the same id.
    bool show(reply::ReplyPoint& point) {
        const std::string tag(request::tag_in(point.id));
        if (!tag.empty()) {  // or it was not written through this API
            std::shared_ptr<const base::JsonValue>& key = keys_[tag];
            if (key == nullptr) key = std::make_shared<const base::JsonValue>(request::key_of(tag));
            point.shard_key = key;
            point.id = plain_id(point.id);
        }
        return seen_.insert(point.id).second;
    }

  private:
    std::map<std::string, std::shared_ptr<const base::JsonValue>> keys_;
    std::unordered_set<PointId> seen_;
};

}  // namespace

void show_keys(std::vector<reply::ReplyPoint>& points) {
    KeyShower shower;
    for (reply::ReplyPoint& each : std::exchange(points, {})) {
        if (shower.show(each)) points.push_back(std::move(each));
    }
}

void show_keys(std::vector<reply::ScoredPoint>& hits, SearchExtra* extra) {
    KeyShower shower;
    for (reply::ScoredPoint& each : std::exchange(hits, {})) {
        if (shower.show(each.point)) {
            hits.push_back(std::move(each));
        } else if (extra != nullptr && !extra->prefetch.empty()) {
            extra->prefetch.erase(extra->prefetch.begin() + static_cast<ptrdiff_t>(hits.size()));
        }
    }
}

Status show_keys(reply::ScrollReply& page, request::ScrollPoints scroll, const Execute& execute) {
    std::vector<reply::ReplyPoint> found = std::exchange(page.points, {});
    std::optional<PointId>& next = page.next_page_offset;
    for (KeyShower shower; !found.empty();) {
        scroll.offset = request::after_stored_id(found.back().id);
        for (reply::ReplyPoint& each : found) {
            if (shower.show(each)) page.points.push_back(std::move(each));
        }
        if (page.points.size() > scroll.limit) {
            next = page.points[static_cast<size_t>(scroll.limit)].id;
            page.points.resize(static_cast<size_t>(scroll.limit));
            return {};
        }
        if (!next || (page.points.size() == scroll.limit && *next >= *scroll.offset)) break;
        GRAPE_ASSIGN(reply::ScrollReply more, run_own(scroll, execute));
        found = std::move(more.points);
        next = more.next_page_offset;
    }
    if (next) next = plain_id(*next);
    return {};
}

void show_keys(reply::MatrixReply& matrix) {
    for (reply::MatrixReply::Pair& each : matrix.pairs)
        each = {plain_id(each.a), plain_id(each.b), each.score};
}

Status with_plain_id(const Status& error) {
    if (error.reason() != base::Reason::no_point || error.arguments().empty()) return error;
    const base::Result<PointId> stored = PointId::from_text(error.arguments()[0]);
    if (!stored.ok()) return error;
    const std::string id = plain_id(*stored).to_string();
    return Status::make_not_found("there is no point ", id)
        .because(base::Reason::no_point, id)
        .with_detail(base::Detail::point);
}

}  // namespace grape::rest
