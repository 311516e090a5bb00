// Converts the body of a REST response to the response of gRPC. Members that the message does not
// have are left out. Thread-safe: a pure function.
#pragma once

#include "core/base/json.h"
#include "net/server/grpc/schema.h"
#include "net/server/grpc/wire.h"

namespace grape::net::server::grpc {

void write_response(const MessageForm& form, const base::JsonValue& body, WireWriter& out);

}  // namespace grape::net::server::grpc
