#include "net/server/grpc/methods.h"

#include <map>

namespace grape::net::server::grpc {

namespace {

struct MethodRoute {
    std::string_view service, method;
    std::string_view verb;
    std::string_view pattern;  // ~ stands for /collections/{collection_name}
};

constexpr MethodRoute kMethodRoutes[] = {
    {"Qdrant", "HealthCheck", "GET", "/"},

    {"Collections", "List", "GET", "/collections"},
    {"Collections", "Get", "GET", "~"},
    {"Collections", "Create", "PUT", "~"},
    {"Collections", "Update", "PATCH", "~"},
    {"Collections", "Delete", "DELETE", "~"},
    {"Collections", "CollectionExists", "GET", "~/exists"},
    {"Collections", "CollectionClusterInfo", "GET", "~/cluster"},
    {"Collections", "ListShardKeys", "GET", "~/shards"},
    {"Collections", "UpdateAliases", "POST", "/collections/aliases"},
    {"Collections", "ListCollectionAliases", "GET", "~/aliases"},
    {"Collections", "ListAliases", "GET", "/aliases"},

    {"Points", "Upsert", "PUT", "~/points"},
    {"Points", "Delete", "POST", "~/points/delete"},
    {"Points", "UpdateVectors", "PUT", "~/points/vectors"},
    {"Points", "DeleteVectors", "POST", "~/points/vectors/delete"},
    {"Points", "SetPayload", "POST", "~/points/payload"},
    {"Points", "OverwritePayload", "PUT", "~/points/payload"},
    {"Points", "DeletePayload", "POST", "~/points/payload/delete"},
    {"Points", "ClearPayload", "POST", "~/points/payload/clear"},
    {"Points", "UpdateBatch", "POST", "~/points/batch"},
    {"Points", "CreateFieldIndex", "PUT", "~/index"},
    {"Points", "DeleteFieldIndex", "DELETE", "~/index/{field_name}"},
    {"Points", "CreateVectorName", "PUT", "~/vectors/{vector_name}"},
    {"Points", "DeleteVectorName", "DELETE", "~/vectors/{vector_name}"},
    {"Points", "Get", "POST", "~/points"},
    {"Points", "Scroll", "POST", "~/points/scroll"},
    {"Points", "Count", "POST", "~/points/count"},
    {"Points", "Facet", "POST", "~/facet"},
    {"Points", "Query", "POST", "~/points/query"},
    {"Points", "QueryBatch", "POST", "~/points/query/batch"},
    {"Points", "QueryGroups", "POST", "~/points/query/groups"},
    {"Points", "SearchMatrixPairs", "POST", "~/points/search/matrix/pairs"},
    {"Points", "SearchMatrixOffsets", "POST", "~/points/search/matrix/offsets"},
    {"Points", "Search", "POST", "~/points/search"},
    {"Points", "SearchBatch", "POST", "~/points/search/batch"},
    {"Points", "SearchGroups", "POST", "~/points/search/groups"},
    {"Points", "Recommend", "POST", "~/points/recommend"},
    {"Points", "RecommendBatch", "POST", "~/points/recommend/batch"},
    {"Points", "RecommendGroups", "POST", "~/points/recommend/groups"},
    {"Points", "Discover", "POST", "~/points/discover"},
    {"Points", "DiscoverBatch", "POST", "~/points/discover/batch"},

    {"Snapshots", "Create", "POST", "~/snapshots"},
    {"Snapshots", "List", "GET", "~/snapshots"},
    {"Snapshots", "Delete", "DELETE", "~/snapshots/{snapshot_name}"},
    {"Snapshots", "CreateFull", "POST", "/snapshots"},
    {"Snapshots", "ListFull", "GET", "/snapshots"},
    {"Snapshots", "DeleteFull", "DELETE", "/snapshots/{snapshot_name}"},
};

std::map<std::string, Method, std::less<>> make_methods() {
    std::map<std::string, Method, std::less<>> methods;
    for (const MethodRoute& row : kMethodRoutes) {
        std::string pattern(row.pattern);
        if (pattern.front() == '~') pattern.replace(0, 1, "/collections/{collection_name}");
        const protobuf::MethodDescriptor* method =
            descriptors().FindMethodByName(base::cat("qdrant.", row.service, '.', row.method));
        const std::string path = base::cat("/qdrant.", row.service, '/', row.method);
        // A pattern is also a path that matches its route.
        methods.emplace(path,
                        Method{path, rest::find_route(row.verb, pattern).value(),
                               &form_of(method->input_type()), &form_of(method->output_type())});
    }
    return methods;
}

}  // namespace

const Method* find_method(std::string_view path) {
    static const auto kMethods = make_methods();
    const auto found = kMethods.find(path);
    return found == kMethods.end() ? nullptr : &found->second;
}

}  // namespace grape::net::server::grpc
