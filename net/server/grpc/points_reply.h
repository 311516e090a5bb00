// Writes replies that contain points directly as responses of gRPC, so that vectors and payloads
// are not converted to JSON first. Thread-safe: a pure function.
#pragma once

#include "core/rest/operation.h"
#include "net/server/grpc/wire.h"

namespace grape::net::server::grpc {

// Returns false and writes nothing if the reply is of another kind.
bool write_points_reply(const rest::Answer& answer, WireWriter& out);
void write_changes(const reply::ChangesReply& changes, WireWriter& out);

}  // namespace grape::net::server::grpc
