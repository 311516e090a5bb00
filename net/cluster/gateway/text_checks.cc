#include "net/cluster/gateway/text_checks.h"

#include "core/request/for_each_example.h"
#include "net/cluster/gateway/writes.h"

namespace grape::net::cluster::gateway {

using base::Status;

namespace {

// Prepares the parts of a request that a shard gets.
struct TextCheckParts {
    const std::string given, name;  // of the collection, in the request and in the shards
    bool has_texts = false;

    template <typename Part>
    void operator()(Part& part) {
        // The shard only needs to see that there is a text.
        const auto shorten = [this](auto& input) {
            auto* const document = std::get_if<request::Document>(&input);
            if (document == nullptr) return;
            *document = {};
            has_texts = true;
        };
        if constexpr (requires { part.collection.size(); }) {
            if (part.collection == given) part.collection = name;
        }
        if constexpr (requires { part.search; }) (*this)(part.search);
        if constexpr (requires { part.prefetch; }) request::for_each_example(part, shorten);
        if constexpr (requires { part.points; }) {
            for (request::PointInput& point : part.points)
                for (request::NamedVector& each : point.vectors) shorten(each.data);
        }
        if constexpr (requires { part.searches; }) {
            for (request::QueryPoints& each : part.searches) (*this)(each);
        }
        if constexpr (requires { part.operations; }) {
            for (request::PointOperation& each : part.operations) std::visit(*this, each);
        }
    }
};

Status check_texts_in(const Context& context, const std::string& collection, const auto& given) {
    GRAPE_ASSIGN(const Sharded shards, Sharded::open(context, collection));
    if (!shards.collection().is_strict) return {};
    request::RequestBody body = given;
    TextCheckParts parts = {collection, shards.name()};
    std::visit(parts, body);
    if (!parts.has_texts) return {};  // the shard would take the tokens
    if (!engine::is_read(context.request)) return check_write(shards, body);
    return shards.send({{0, std::move(body)}}, context.consistency.read, true)[0].status;
}

// The parts of a batch are checked together or alone, as when they run.
struct TextCheck {
    const Context& context;

    template <typename Body>
    Status operator()(const Body& body) const {
        if constexpr (requires { body.collection.size(); })
            return check_texts_in(context, body.collection, context.request.body);
        return {};
    }
    Status operator()(const request::QueryGroups& groups) const {
        return check_texts_in(context, groups.search.collection, groups);
    }
    Status operator()(const request::QueryBatch& batch) const {
        const bool is_whole = Sharded::open(context, batch.collection).ok();
        if (is_whole) GRAPE_TRY(check_texts_in(context, batch.collection, batch));
        for (const request::QueryPoints& each : batch.searches) {
            if (!is_whole || each.collection != batch.collection)
                GRAPE_TRY(check_texts_in(context, each.collection, each));
        }
        return {};
    }
    Status operator()(request::BatchUpdate batch) const {
        for (request::PointOperation& operation : batch.operations) {
            std::string& name = std::visit(
                [](auto& each) -> auto& { return each.collection; }, operation);
            GRAPE_ASSIGN(const Sharded own, Sharded::open(context, name));
            batch.collection = name = own.name();
        }
        return check_texts_in(context, batch.collection, batch);
    }
};

}  // namespace

Status check_with_texts(host::Host& host, const request::Request& request,
                        Consistency& consistency) {
    const Context context = {host, consistency, request};
    if (!engine::is_read(request)) GRAPE_TRY(context.confirm_catalogue());
    return std::visit(TextCheck{context}, request.body);
}

}  // namespace grape::net::cluster::gateway
