#include "net/server/access/rights.h"

#include <algorithm>
#include <utility>

namespace grape::net::server::access {

using base::Status;

namespace {

using Scope = Permission::Scope;

Status check_collection(const Rights& rights, std::string_view collection, Level level) {
    if (rights.on(collection) >= level) return {};
    return Status::make_readonly(level == Level::read ? "Access" : "Write access",
                                 " to collection ", collection, " is required");
}

// `search` is a QueryPoints, an ExplainQuery or a Prefetch.
Status check_lookups(const Rights& rights, const auto& search) {
    if (search.lookup_from) {
        GRAPE_TRY(check_collection(rights, search.lookup_from->collection, Level::read));
    }
    for (const request::Prefetch& each : search.prefetch) GRAPE_TRY(check_lookups(rights, each));
    return {};
}

Status check_search(const Rights& rights, const request::QueryPoints& search) {
    GRAPE_TRY(check_collection(rights, search.collection, Level::read));
    return check_lookups(rights, search);
}

}  // namespace

Level Rights::on(std::string_view collection) const {
    const auto found = collections.find(collection);
    return found == collections.end() ? everywhere : found->second;
}

const Permission& permission_of(request::Permission needed) {
    static constexpr Permission kPermissions[] = {{Scope::anyone},
                                                  {Scope::any_key},
                                                  {Scope::collection, Level::read},
                                                  {Scope::collection, Level::write_points},
                                                  {Scope::collection, Level::write},
                                                  {Scope::everywhere, Level::read},
                                                  {Scope::everywhere, Level::manage}};
    static_assert(std::size(kPermissions) == static_cast<size_t>(request::Permission::manage) + 1);
    return kPermissions[static_cast<size_t>(needed)];
}

const Permission& permission_of(request::Permission needed, std::string_view operation) {
    static constexpr Permission kSnapshots = {Scope::collection, Level::read, true};
    const bool reads_snapshots = operation == "list_snapshots" || operation == "get_snapshot";
    return reads_snapshots ? kSnapshots : permission_of(needed);
}

Status check_route(const Rights& rights, const Permission& permission,
                   std::string_view collection) {
    if (permission.is_for_snapshots && rights.on(collection) == Level::write_points)
        return Status::make_readonly("Access to the snapshots of ", collection, " is required");
    if (permission.scope == Scope::collection) {
        return check_collection(rights, collection, permission.level);
    }
    if (rights.everywhere >= permission.level) return {};
    return Status::make_readonly(permission.level == Level::manage ? "Global manage" : "Global",
                                 " access is required");
}

Status check_route_somewhere(const Rights& rights, const Permission& permission) {
    if (permission.scope != Scope::collection) return check_route(rights, permission, "");
    Level best = rights.everywhere;
    for (const auto& [name, level] : rights.collections) best = std::max(best, level);
    if (best >= permission.level) return {};
    return Status::make_readonly(permission.level == Level::read ? "Access" : "Write access",
                                 " to a collection is required");
}

Status check_request(const Rights& rights, const Permission& permission,
                     const request::RequestBody& body) {
    const auto check_own = [&](const auto& each) -> Status {
        if constexpr (requires { each.collection.size(); }) {
            return check_collection(rights, each.collection, permission.level);
        }
        return {};
    };
    GRAPE_TRY(std::visit(check_own, body));
    if (const auto* search = std::get_if<request::QueryPoints>(&body)) {
        return check_search(rights, *search);
    }
    if (const auto* explain = std::get_if<request::ExplainQuery>(&body))
        return check_lookups(rights, *explain);
    if (const auto* pairs = std::get_if<request::FindPairs>(&body); pairs && pairs->other)
        return check_collection(rights, *pairs->other, Level::read);
    if (const auto* groups = std::get_if<request::QueryGroups>(&body)) {
        GRAPE_TRY(check_search(rights, groups->search));
        if (!groups->with_lookup) return {};
        return check_collection(rights, groups->with_lookup->collection, Level::read);
    }
    if (const auto* searches = std::get_if<request::QueryBatch>(&body)) {
        for (const request::QueryPoints& each : searches->searches) {
            GRAPE_TRY(check_search(rights, each));
        }
    }
    if (const auto* writes = std::get_if<request::BatchUpdate>(&body)) {
        for (const request::PointOperation& each : writes->operations) {
            GRAPE_TRY(std::visit(check_own, each));
        }
    }
    return {};
}

void hide_collections(const Rights& rights, reply::ReplyBody& body) {
    const auto is_hidden = [&rights](const std::string& name) {
        return rights.on(name) == Level::none;
    };
    if (auto* list = std::get_if<reply::CollectionNames>(&body)) {
        std::erase_if(list->names, is_hidden);
    } else if (auto* aliases = std::get_if<reply::AliasesReply>(&body)) {
        std::erase_if(aliases->aliases, [&](const auto& alias) {
            return is_hidden(alias.first) || is_hidden(alias.second);
        });
    }
}

}  // namespace grape::net::server::access
