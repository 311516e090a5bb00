"""Prints the requests of tests/integration/cli/sample_database.py as JSON, for exchange.test.mjs."""

import json
import sys
from pathlib import Path
from unittest import mock

sys.path.insert(0, str(Path(__file__).resolve().parents[3] / "tests/integration/cli"))
sys.modules["cli_support"] = mock.Mock()  # it would run the command line

import sample_database

with mock.patch.object(sample_database, "request") as request:
    sample_database.create(None, 0)
    sample_database.change(None)
create, change = (call.args[1:] for call in request.call_args_list)
print(json.dumps({"create": create, "change": change, "searches": list(sample_database.searches())}))
