#include "net/server/grpc/methods.h"

#include <map>

namespace grape::net::server::grpc {

namespace {

std::map<std::string, Method, std::less<>> make_methods() {
    std::map<std::string, Method, std::less<>> methods;
    for (const rest::Route& route : rest::all_routes()) {
        if (route.grpc.empty()) continue;
        const std::string path = base::cat("/qdrant.", route.grpc);
        std::string name = path.substr(1);
        name[name.find('/')] = '.';
        const protobuf::MethodDescriptor* method = descriptors().FindMethodByName(name);
        // A pattern is also a path that matches its route.
        methods.emplace(path,
                        Method{path, rest::find_route(route.method, route.pattern).value(),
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
