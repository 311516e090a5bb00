"""Lists the routes of the server: those of the schema, and those of kMoreRoutes in core/rest/routes.cc."""

import re
from dataclasses import dataclass

from compiled_schema import Message
from openapi_json import ROOT

SOURCE = "core/rest/routes.cc"
COLLECTION = "/collections/{collection_name}"
METHOD = r'"(GET|PUT|POST|PATCH|DELETE)"'
ENTRY = re.compile(rf'(\w*)[({{]\s*{METHOD},\s*"([^"]+)",\s*"(\w+)"([^)}}]*)')


@dataclass(frozen=True)
class Route:
    method: str
    path: str
    name: str  # of the operation or the service
    permission: str
    table: Message | None  # of the operation; None for a service
    form: str = "unchanged"

    @property
    def key(self) -> str:
        """The route as the schema writes it, such as `POST ~/points`."""
        return f"{self.method} {self.path.replace(COLLECTION, '~')}"

    @property
    def is_in_schema(self) -> bool:
        return self.table is not None and self.table.attributes.get("route") == self.key


# net/server/rest_call.cc answers this route without the table, like the files of the dashboard.
OWN_ROUTE = Route("GET", "/openapi.json", "openapi", "anyone", None)


def schema_routes(operations: dict[str, Message]) -> list[Route]:
    routes = []
    for name, table in operations.items():
        if "route" in table.attributes and name != table.attributes.get("alias"):
            method, path = table.attributes["route"].replace("~", COLLECTION).split()
            routes.append(Route(method, path, name, table.attributes["permission"], table,
                                table.attributes.get("form", "unchanged")))
    return routes


def more_routes(operations: dict[str, Message]) -> list[Route]:
    text = (ROOT / SOURCE).read_text(encoding="utf-8").partition("kMoreRoutes[] = {")[2].partition("\n};")[0]
    entries = ENTRY.findall(text)
    if not entries or len(entries) != len(re.findall(METHOD, text)):
        raise SystemExit(f"{SOURCE}: each entry of kMoreRoutes must begin with its method, its path and its name")
    routes = []
    for function, method, path, name, rest in entries:
        table = None if function == "service_route" else operations[name]
        values = dict(re.findall(r"(Needs|Form)::(\w+)", rest))
        permission = values.get("Needs") or operations[name].attributes["permission"]
        routes.append(Route(method, path, name, permission, table, values.get("Form", "unchanged")))
    return routes


def all_routes(operations: dict[str, Message]) -> list[Route]:
    return [*schema_routes(operations), *more_routes(operations), OWN_ROUTE]
