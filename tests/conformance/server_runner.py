#!/usr/bin/env python3
"""Runs the cases against grape-server. README.md describes their format.

usage: server_runner.py GRAPE_SERVER rest|grpc|cluster CASES.json...

rest_calls.py and grpc_calls.py send the calls. server_rules.py lists the steps that an API cannot
express, and the answers that deliberately differ from those of the library. With `cluster`, each call
goes over REST to the next of three nodes.
"""

import collections
import itertools
import json
import os
import sys
import tempfile

from comparison import Comparison
from rest_calls import ROUTES, Refused, RestCalls
from server_rules import DIFFERENCES, GAPS, TRANSLATIONS, find_gap, for_cluster

TESTS = os.path.dirname(os.path.dirname(os.path.abspath(__file__)))
sys.path += [os.path.join(TESTS, "server"), os.path.join(TESTS, "differential"), os.path.join(TESTS, "cluster")]
from cluster_support import Cluster  # noqa: E402
from differential_test import finish, has_oracle  # noqa: E402
from server_support import Server  # noqa: E402


def normalize(step):
    """Gives the step the name of its route. A `request` becomes the call that it contains."""
    call, arguments = step["call"], step.get("arguments", {})
    if call == "request" and len(arguments) == 1 and arguments.keys() <= ROUTES.keys():
        (call, arguments), = arguments.items()
    if call == "get_collection_aliases" and not arguments:
        call = "get_collections_aliases"
    if call == "batch_update" and "collection_name" not in arguments:
        # A route needs a collection, even if all operations name their own.
        names = [each.get("collection_name") for operation in arguments["operations"] for each in operation.values()]
        arguments = {**arguments, "collection_name": names[0]} if all(names) else arguments
    return {**step, "call": call, "arguments": arguments}


def read_cases(paths):
    """Yields a short name, the full name and the steps of each case."""
    for path in paths:
        with open(path, encoding="utf-8") as file:
            content = json.load(file)
        for number, case in enumerate(content["cases"], 1):
            steps = [normalize(step) for step in content.get("setup", []) + case["steps"]]
            yield f"{os.path.basename(path).removesuffix('.json')}-{number}", case["name"], steps, "one_node" in case


class Run:
    """Runs cases with one API of a server, and counts their outcomes."""

    def __init__(self, api, calls):
        self.api, self.calls = api, calls
        self.passed, self.failed, self.not_applicable = 0, [], 0
        self.uses = collections.Counter()  # of gaps and differences, by reason

    def run_case(self, short_name, name, steps, needs_one_node):
        steps = for_cluster(steps) if self.api == "cluster" and needs_one_node else steps
        gaps = [find_gap(self.api, step) for step in steps]
        # A call that fails changes nothing, so the other steps can run without it.
        can_run = all(gap is None or ("error" in step and "transaction" not in step) for step, gap in zip(steps, gaps))
        gap = next((each for each in GAPS if each in gaps), None)
        if can_run and not self.run_steps([step for step, each in zip(steps, gaps) if each is None]):
            self.failed.append(f"{short_name}: {name}")
        elif gap:
            print(f"not applicable: {gap.name}/{short_name}: {name}")
            self.not_applicable += 1
            self.uses[gap.reason] += 1
        else:
            self.passed += 1

    def run_steps(self, steps):
        """Returns whether all steps had the expected outcome."""
        for each in self.calls.run("get_collections", {})["collections"]:
            self.calls.run("delete_collection", {"collection_name": each["name"]})
        comparison = Comparison()
        for index, step in enumerate(steps):
            step = self.adapt(step, steps[:index])
            outcome = self.run_step(comparison, step)
            if outcome is not None:
                print(f"  {json.dumps(step)}\n  returned {outcome}")
                return False
        return True

    def adapt(self, step, earlier):
        """Returns the step with the outcome that the API should give."""
        for difference in DIFFERENCES:
            changed = self.api in difference.apis and difference.change(step, earlier)
            if changed and changed != step:
                self.uses[difference.reason] += 1
                step = changed
        return step

    def run_step(self, comparison, step):
        """Returns a description of the outcome if it is not the expected one."""
        step = comparison.replace(step)
        try:
            result = self.calls.run(step["call"], step["arguments"])
        except Refused as error:
            return None if "error" in step and self.is_expected(error, step["error"]) else str(error)
        except Exception as error:  # The runner or the server does not work.
            return repr(error)
        if "error" in step or "result" in step and not comparison.matches(step["result"], result):
            return json.dumps(result)
        return None

    def is_expected(self, error, wanted):
        """Responses have no `what`, so their message must contain the word."""
        part = wanted.get("message", "")
        texts = [part, *(text for text, parts in TRANSLATIONS.items() if part in parts)]
        return (error.status in self.calls.STATUSES.get(wanted["status"].removeprefix("GRAPE_E_"), ())
                and any(text in error.message for text in texts)
                and wanted.get("what", "") in error.message.lower().replace("alias", "collection"))

    def report(self):
        """Returns the exit code."""
        for title, rules in (("cases are not applicable", GAPS), ("steps differ", DIFFERENCES)):
            for rule in rules:
                if self.api in rule.apis:
                    print(f"{self.uses[rule.reason]:4} {title}: {rule.reason}")
        print(f"conformance {self.api}: {self.passed} passed, {len(self.failed)} failed, "
              f"{self.not_applicable} not applicable")
        return finish(self.passed, self.failed, {})


class ClusterCalls:
    STATUSES = RestCalls.STATUSES

    def __init__(self, cluster):
        self.nodes = itertools.cycle([RestCalls(each) for each in cluster.nodes.values()])

    def run(self, call, arguments):
        return next(self.nodes).run(call, arguments)


def main():
    os.environ["GRAPE_SERVER"], api = sys.argv[1:3]
    calls_class, server_class = (ClusterCalls, Cluster) if api == "cluster" else (RestCalls, Server)
    if api == "grpc":
        if not has_oracle():
            return finish(0, [], {"packages": "the Python package qdrant-client is not installed"})
        from grpc_calls import GrpcCalls as calls_class
    with tempfile.TemporaryDirectory(prefix="grape-server-") as folder, server_class(folder) as server:
        run = Run(api, calls_class(server))
        for case in read_cases(sys.argv[3:]):
            run.run_case(*case)
    return run.report()


if __name__ == "__main__":
    sys.exit(main())
