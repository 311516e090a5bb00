#!/usr/bin/env python3
"""Generates the OpenAPI document that grape-server returns for /openapi.json.

usage: openapi.py FLATC OUTPUT [DEPFILE]

Operations, their members and their replies come from schema/*.fbs, and the other routes from core/rest/routes.cc. The
modules openapi_*.py describe what these sources only name. If a description is missing, the script fails and says
where to add it. DEPFILE gets the names of the files that the document depends on, for the build system.
"""

import json
import re
import sys
from collections.abc import Callable
from pathlib import Path

import messages
import openapi_parameters
import openapi_queries
import openapi_results
import openapi_services
import openapi_settings
import openapi_values
from openapi_json import LIMITS, ROOT, SCHEMAS, Json
from openapi_paths import TAGS, paths
from openapi_replies import Results
from openapi_requests import Requests
from openapi_routes import SOURCE, all_routes
from openapi_variants import older_bodies

INTRODUCTION = (
    "The REST API of Grape, a vector database. It is compatible with that of Qdrant. A key is needed only if the "
    "server has one. In requests, `null` means the same as a missing member. Lengths of strings are limited in bytes "
    "of UTF-8. Later versions may add members to replies.")
WRITTEN_BY_HAND = (openapi_parameters.COMPONENTS | openapi_queries.COMPONENTS | openapi_results.COMPONENTS
                   | openapi_services.COMPONENTS | openapi_settings.COMPONENTS | openapi_values.COMPONENTS)


def reachable(root: Json, describe: Callable[[str], Json]) -> dict[str, Json]:
    """Returns the schemas that `root` refers to, directly or not, sorted by name."""
    found: dict[str, Json] = {}
    waiting = [root]
    while waiting:
        for name in re.findall(rf'"{SCHEMAS}(\w+)"', json.dumps(waiting.pop())):
            if name not in found:
                found[name] = describe(name)
                waiting.append(found[name])
    return dict(sorted(found.items()))


def document(flatc: str) -> Json:
    requests = Requests(messages.compiled(flatc))
    results = Results(messages.compiled(flatc, "reply"), messages.read("schema/reply.fbs"))
    config, _ = requests.members(requests.schema.by_name["CollectionConfig"])
    known = WRITTEN_BY_HAND | older_bodies(requests) | {
        "CollectionSettings": openapi_results.collection_settings(config)}

    def describe(name: str) -> Json:
        if name in known:
            return known[name]
        if name in requests.schema.by_name:
            return requests.component(requests.schema.by_name[name])
        return results.component(results.schema.by_name[name])

    routes = paths(all_routes(requests.operations), requests, results)
    shared = {"parameters": openapi_parameters.PARAMETERS, "responses": openapi_parameters.RESPONSES,
              "securitySchemes": openapi_parameters.SECURITY}
    version = re.findall(r"\bversion: '([^']+)'", messages.read("meson.build"))[0]
    return {
        "openapi": "3.1.0",
        "info": {"title": "Grape", "version": version, "description": INTRODUCTION},
        "security": [*({name: []} for name in openapi_parameters.SECURITY), {}],
        "tags": [{"name": name} for name in reversed(TAGS)],
        "paths": routes,
        "components": shared | {"schemas": reachable(routes | shared, describe)},
    }


def dependencies() -> list[Path]:
    modules = [Path(getattr(module, "__file__", None) or "").resolve() for module in sys.modules.values()]
    sources = ["schema/common.fbs", "schema/request.fbs", "schema/reply.fbs", "meson.build", LIMITS, SOURCE]
    return [each for each in modules if each.parent == ROOT / "tools/generate"] + [ROOT / each for each in sources]


def main() -> None:
    if len(sys.argv) not in (3, 4):
        sys.exit(__doc__)
    flatc, output, *depfile = sys.argv[1:]
    # flatc runs in another directory.
    flatc = str(Path(flatc).absolute()) if Path(flatc).is_file() else flatc
    Path(output).write_text(json.dumps(document(flatc), separators=(",", ":")), encoding="utf-8")
    if depfile:
        target, *inputs = (str(each).replace(" ", "\\ ") for each in (output, *dependencies()))
        Path(depfile[0]).write_text(f"{target}: {' '.join(inputs)}\n", encoding="utf-8")


if __name__ == "__main__":
    main()
