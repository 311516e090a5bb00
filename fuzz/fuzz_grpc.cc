// Runs a request of gRPC on a small database in memory, and encodes the response. The first line of
// the input is the path of the method, and the rest is its message. No request may cause an
// internal error.
#include "core/base/split.h"
#include "core/engine/database.h"
#include "core/rest/operation.h"
#include "fuzz/target.h"
#include "net/server/grpc/from_json.h"
#include "net/server/grpc/methods.h"
#include "net/server/grpc/points_reply.h"
#include "net/server/grpc/reflection.h"
#include "net/server/grpc/to_json.h"

namespace grape::net::server::grpc {
namespace {

constexpr std::string_view kCollection =
    R"({"vectors": {"": {"size": 2, "distance": "Dot"}, "m": {"size": 2, "distance": "Dot",
        "multivector_config": {"comparator": "max_sim"}}}, "sparse_vectors": {"s": {}}})";
constexpr std::string_view kPoints =
    R"({"points": [{"id": 1, "vector": {"": [1, 2], "m": [[1, 2]]}, "payload": {"n": 1}},
        {"id": "a", "vector": {"": [2, 1], "s": {"indices": [3], "values": [1]}}}]})";

void run(const Method& method, base::JsonValue body, const rest::Execute& execute) {
    rest::Match match = method.match;
    for (auto& [name, value] : match.parts) value = body.find(name)->as_string();
    const rest::Outcome outcome = rest::run_route(match, std::move(body), execute);
    const auto* answer = std::get_if<rest::Answer>(&outcome);
    if (answer == nullptr) return fuzz_check(std::get<rest::HttpReply>(outcome).status != 500);
    WireWriter out;
    if (write_points_reply(*answer, out)) return;
    const base::Result<base::JsonValue> json = base::parse_json(answer->json());
    fuzz_check(json.ok());
    write_response(*method.response, *json, out);
}

void send(std::string_view input) {
    const Method* method = find_method(base::take_until('\n', input));
    if (method == nullptr) return fuzz_check(!reflect(input).empty());
    base::Result<base::JsonValue> body = to_json(*method->request, input, 1'000'000);
    if (!body.ok()) return;
    engine::OpenOptions options;
    options.background = false;
    const auto database = engine::Database::open(options);
    fuzz_check(database.ok());
    const rest::Execute execute = {
        [&](const request::Request& each) { return (*database)->execute(each); },
        [&](const std::string& name) { return (*database)->shard_keys(name); }};
    fuzz_check(rest::respond({"PUT", "/collections/c", "", kCollection}, execute).status == 200);
    fuzz_check(rest::respond({"PUT", "/collections/c/points", "", kPoints}, execute).status == 200);
    run(*method, std::move(body).value(), execute);
    // The settings that the request may have stored must fit into a response.
    const Method& describe = *find_method("/qdrant.Collections/Get");
    for (const std::string_view name : {"\x0a\x01"
                                        "c",
                                        "\x0a\x01"
                                        "d"}) {
        run(describe, to_json(*describe.request, name, 1000).value(), execute);
    }
}

}  // namespace
}  // namespace grape::net::server::grpc

GRAPE_FUZZ_TARGET(grpc)(const uint8_t* data, size_t size) {
    grape::net::server::grpc::send({reinterpret_cast<const char*>(data), size});
    return 0;
}
