"""Writes RequestBody, and the tables of operations and routes. schema/common.fbs explains the attributes."""

from compiled_schema import Message

NOTE = "// Generated from schema/request.fbs by tools/generate/messages.py. Do not edit.\n"


def operation_row(name: str, message: Message) -> str:
    if missing := {"kind", "reply", "permission"} - message.attributes.keys():
        raise SystemExit(f"schema: the operation {message.name} needs the attribute {min(missing)}")
    return f'{{"{name}", Kind::{message.attributes["kind"]}, Permission::{message.attributes["permission"]}}},'


def route_row(name: str, attributes: dict[str, str]) -> str:
    method, path = attributes["route"].replace("~", "/collections/{collection_name}").split()
    return (f'{{"{method}", "{path}", "{name}", request::Permission::{attributes["permission"]}, '
            f'"{attributes.get("grpc", "")}", {attributes.get("convert", "nullptr")}, '
            f'ResultForm::{attributes.get("form", "unchanged")}}},')


def files(requests: dict[str, Message]) -> dict[str, str]:
    """Returns the path and the text of each file. `requests` has the operations, in the order of RequestBody."""
    rows = "\n".join(operation_row(name, message) for name, message in requests.items())
    routes = "\n".join(route_row(name, each.attributes) for name, each in requests.items()
                       if "route" in each.attributes)
    return {"core/request/operations.h": f"""{NOTE}#pragma once

#include "core/request/messages.h"
#include "core/request/operation.h"

namespace grape::request {{

struct RequestBody : std::variant<{", ".join(each.name for each in requests.values())}> {{
    GRAPE_DECLARE_VARIANT(RequestBody);
}};

// In the order of RequestBody.
inline constexpr Operation kOperations[] = {{
{rows}
}};

}}  // namespace grape::request
""", "core/rest/operation_routes.h": f"""{NOTE}#pragma once

#include "core/rest/qdrant_settings.h"
#include "core/rest/routes.h"

namespace grape::rest {{

inline constexpr Route kOperationRoutes[] = {{
{routes}
}};

}}  // namespace grape::rest
"""}
