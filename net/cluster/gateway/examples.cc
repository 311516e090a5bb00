#include "net/cluster/gateway/examples.h"

#include <algorithm>

#include "core/engine/read/stored_vector.h"
#include "core/request/for_each_example.h"
#include "net/cluster/gateway/reads.h"

namespace grape::net::cluster::gateway {

using base::Detail;
using base::Result;
using base::Status;

namespace {

request::Example example_of(reply::ReplyVector vector) {
    return std::visit([](auto input) { return request::Example(std::move(input)); },
                      engine::read::input_of(std::move(vector)));
}

// `search` is a QueryPoints or a Prefetch. Its own prefetches are left as they are.
Status replace_ids(const Sharded& source, const std::string& vector, bool is_own, auto& search) {
    std::vector<request::Example*> places;
    request::GetPoints get = {"", {}, {}, {request::WithVectors::Kind::some, {vector}}};
    const auto note = [&](request::Example& example) {
        if (const auto* id = std::get_if<payload::PointId>(&example)) {
            places.push_back(&example);
            get.ids.push_back(*id);
        }
    };
    std::visit(request::ExampleVisitor<decltype(note)>{note}, search.query);
    if (places.empty()) return {};
    // The check of the search has counted the lookups that name its own collection.
    const auto& lookup = search.lookup_from;
    const bool is_counted = is_own && (!lookup || lookup->collection == source.name());
    GRAPE_ASSIGN(const Sharded allowed, is_counted ? source : source.for_lookup(get.ids));
    GRAPE_ASSIGN(reply::PointsReply found, read(allowed, get));
    for (size_t i = 0; i < places.size(); ++i) {
        const std::string id = get.ids[i].to_string();
        if (i == found.points.size() || found.points[i].id != get.ids[i])
            return Status::make_not_found("query: there is no point ", id)
                .because(base::Reason::no_point, id)
                .with_detail(Detail::point);
        std::optional<std::vector<reply::ReplyVector>>& vectors = found.points[i].vectors;
        if (!vectors || vectors->empty()) {
            return Status::make_not_found("query: point ", id, " has no vector '", vector, "'")
                .with_detail(Detail::vector);
        }
        *places[i] = example_of(std::move(vectors->front()));
    }
    if (is_own) search.filter = both(search.filter, filter_of_ids(std::move(get.ids), true));
    return {};
}

Status resolve_search(const Context& context, const Sharded& shards, auto& search) {
    for (request::Prefetch& each : search.prefetch)
        GRAPE_TRY(resolve_search(context, shards, each));
    std::optional<request::LookupFrom>& lookup = search.lookup_from;
    GRAPE_ASSIGN(const Sharded source,
                 lookup ? Sharded::open(context, lookup->collection) : shards);
    const bool is_own = source.name() == shards.name();
    if (is_own && shards.count() == 1) {
        if (lookup) lookup->collection = shards.name();
        return {};
    }
    const std::string vector = lookup && lookup->vector ? *lookup->vector : search.using_vector;
    GRAPE_TRY(replace_ids(source, vector, is_own, search));
    lookup.reset();
    return {};
}

}  // namespace

Status resolve_examples(const Context& context, const Sharded& shards,
                        request::QueryPoints& search) {
    search.collection = shards.name();
    return resolve_search(context, shards, search);
}

request::FilterPtr both(const request::FilterPtr& first, const request::FilterPtr& second) {
    if (first == nullptr || second == nullptr) return first == nullptr ? second : first;
    auto out = std::make_shared<query::Filter>();
    out->must = {query::SubFilter{first}, query::SubFilter{second}};
    return out;
}

request::FilterPtr filter_of_ids(std::vector<payload::PointId> ids, bool excludes) {
    std::ranges::sort(ids);
    ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
    auto out = std::make_shared<query::Filter>();
    (excludes ? out->must_not : out->must).emplace_back(query::HasId{std::move(ids)});
    return out;
}

}  // namespace grape::net::cluster::gateway
