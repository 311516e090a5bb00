"""Runs the calls of the cases with the methods of the Python package."""

import asyncio
import inspect
import itertools
import os

from python_filters import make_filter


# --- results ---

def vector_result(vector):
    if isinstance(vector, dict):
        return {"indices": list(vector), "values": list(vector.values())}
    return vector.tolist()


def point_result(point):
    result = {name: getattr(point, name) for name in ("id", "version", "payload", "score", "order_value")
              if hasattr(point, name)}
    vectors = {name: vector_result(vector) for name, vector in point.vectors.items()}
    return {**result, "vector": vectors[""] if vectors.keys() == {""} else vectors}


def points_result(points, next_page=None):
    return {"points": [point_result(each) for each in points], "next_page_offset": next_page}


def group_result(group):
    return {"id": group.value, "hits": [point_result(each) for each in group.hits],
            "lookup": group.lookup and point_result(group.lookup)}


def write_result(written):
    return {"operation_id": written.version, "points": written.points, "repeated": written.repeated}


# --- calls ---

# Calls whose methods select points by id or filter, and return what was written.
WRITES = {"set_payload": "set_payload", "overwrite_payload": "overwrite_payload",
          "delete_payload": "delete_payload", "clear_payload": "clear_payload",
          "delete_points": "delete", "delete_vectors": "delete_vectors"}
# Members of requests that methods call differently.
NAMES = {"with_payload": "payload", "with_vector": "vectors", "hnsw_ef": "ef", "group_by": "by",
         "group_size": "size", "with_lookup": "lookup"}


def arguments_of(step):
    arguments = {**step.get("arguments", {}), **step.get("options", {})}
    if "filter" in arguments:
        arguments["filter"] = make_filter(arguments["filter"])
    arguments.update(arguments.pop("params", {}))
    return {NAMES.get(name, name): value for name, value in arguments.items()}


def vector_params(params):
    result = {**params, "dim": params["size"], "distance": params["distance"].lower(),
              "multi": "multivector_config" in params}
    result.pop("multivector_config", None)
    del result["size"]
    return result


def with_sparse(value):
    """Replaces sparse vectors by dictionaries from indices to values, as a Python program writes them."""
    match value:
        case {"indices": indices, "values": values} if len(set(indices)) == len(values):
            return dict(zip(indices, values))
        case dict():
            return {name: with_sparse(each) for name, each in value.items()}
        case list():
            return [with_sparse(each) for each in value]
    return value


class Calls:
    """The databases and transactions of a case. Each public method runs the call of its name."""

    def __init__(self, database_class, folder):
        self._class = database_class
        self._folder = folder
        self._loop = asyncio.new_event_loop()
        self._databases = []
        self._transactions = {}
        self._transaction = None  # of the current step
        self.open()

    def _end(self):
        for database in self._databases:
            self._wait(database.close())
        self._loop.close()

    def _run(self, step):
        """Returns the result in the form of docs/requests.md."""
        self._transaction = self._transactions.get(step.get("transaction"))
        name = step["call"]
        if name == "request":
            return self._wait(self._db.request(step["arguments"]))
        if name == "begin_transaction":
            return self._begin(step["transaction"], **step["arguments"])
        if name in WRITES:
            return self._write(WRITES[name], **arguments_of(step))
        return getattr(self, name)(**arguments_of(step))

    @property
    def _db(self):
        return self._databases[-1]

    def _wait(self, value):
        """Returns the result of an asynchronous method, or the value itself."""
        return self._loop.run_until_complete(value) if inspect.isawaitable(value) else value

    def _on(self, collection_name):
        return (self._transaction or self._db).collection(collection_name)

    # Databases.

    def open(self, path=None, shared=False, **options):
        place = ":memory:" if options else os.environ.get("GRAPE_TEST_URL", ":memory:")
        path = place if path is None else os.path.join(self._folder, path)
        self._databases.append(self._class(path, shared=shared, **options))

    def close(self):
        self._wait(self._db.close())

    def backup(self, path, collection=None):
        self._wait(self._db.backup(os.path.join(self._folder, path), collection=collection,
                                   progress=lambda done, total: None))

    def restore(self, path, **options):
        return self._wait(self._db.restore(os.path.join(self._folder, path), **options))

    def database_info(self):
        return self._wait(self._db.info())

    def flush(self):
        self._wait(self._db.flush())

    def optimize(self, collection_name=None):
        self._wait((self._on(collection_name) if collection_name else self._db).optimize())

    def erase_deleted(self):
        self._wait(self._db.erase_deleted())

    def pause_background(self):
        self._wait(self._db.pause_background())

    def resume_background(self):
        self._wait(self._db.resume_background())

    def verify(self):
        return self._wait(self._db.verify())

    # Collections and aliases.

    def create_collection(self, collection_name, vectors={}, sparse_vectors={}, **options):
        if vectors.keys() == {"size", "distance"}:
            options.update(dim=vectors["size"], distance=vectors["distance"].lower())
        else:
            named = {"": vectors} if "size" in vectors else vectors
            options["vectors"] = {name: vector_params(each) for name, each in named.items()}
            for name, params in sparse_vectors.items():
                options["vectors"][name] = {"sparse": True, "idf": params.get("modifier") == "idf"}
        self._wait(self._db.create_collection(collection_name, **options))
        return True

    def update_collection(self, collection_name, **options):
        self._wait(self._on(collection_name).update(**options))
        return True

    def delete_collection(self, collection_name, **options):
        return self._wait(self._db.delete_collection(collection_name, **options))

    def rename_collection(self, collection_name, new_name, **options):
        self._wait(self._db.rename_collection(collection_name, new_name, **options))
        return True

    def copy_collection(self, collection_name, new_name, **options):
        self._wait(self._db.copy_collection(collection_name, new_name, **options))
        return True

    def get_collection(self, collection_name):
        return self._wait(self._on(collection_name).info())

    def get_collections(self):
        return {"collections": [{"name": name} for name in self._wait(self._db.collections())]}

    def collection_exists(self, collection_name):
        return {"exists": self._wait(self._db.collection_exists(collection_name))}

    def update_aliases(self, actions, **options):
        """Calls the method for a single action if there is only one."""
        (name, action), = actions[0].items()
        if len(actions) > 1:
            self._wait(self._db.update_aliases(actions, **options))
        elif name == "create_alias":
            self._wait(self._db.create_alias(action["alias_name"], action["collection_name"], **options))
        elif name == "rename_alias":
            self._wait(self._db.rename_alias(action["old_alias_name"], action["new_alias_name"], **options))
        else:
            self._wait(self._db.delete_alias(action["alias_name"], **options))
        return True

    def get_collection_aliases(self, collection_name=None):
        aliases = self._wait(self._db.aliases(collection_name))
        return {"aliases": [{"alias_name": alias, "collection_name": name}
                            for alias, name in aliases.items()]}

    def create_vector_name(self, collection_name, vector_name, dense=None, sparse=None, **options):
        params = ({"sparse": True, "idf": sparse.get("modifier") == "idf"} if dense is None
                  else vector_params(dense))
        self._wait(self._on(collection_name).create_vector(vector_name, params, **options))
        return True

    def delete_vector_name(self, collection_name, vector_name, **options):
        self._wait(self._on(collection_name).delete_vector(vector_name, **options))
        return True

    def create_field_index(self, collection_name, field_name, field_schema, **options):
        settings = dict(field_schema) if isinstance(field_schema, dict) else {"type": field_schema}
        self._wait(self._on(collection_name).create_index(field_name, settings.pop("type"),
                                                          settings=settings, **options))
        return True

    def delete_field_index(self, collection_name, field_name, **options):
        self._wait(self._on(collection_name).delete_index(field_name, **options))
        return True

    # Writes.

    def upsert_points(self, collection_name, batch, update_mode="upsert", **options):
        return write_result(self._wait(self._on(collection_name).upsert(
            batch["ids"], with_sparse(batch.get("vectors")), batch.get("payloads"), mode=update_mode,
            if_versions=batch.get("if_versions"), **options)))

    def update_vectors(self, collection_name, points, **options):
        vectors = [with_sparse(each["vector"]) for each in points]
        if isinstance(vectors[0], dict):
            vectors = {name: [each[name] for each in vectors] for name in vectors[0]}
        return write_result(self._wait(self._on(collection_name).update_vectors(
            [each["id"] for each in points], vectors, **options)))

    def batch_update(self, operations, collection_name=None, **options):
        return write_result(self._wait(self._db.batch_update(operations, collection=collection_name,
                                                             **options)))

    def _write(self, method, collection_name, **options):
        if "filter" in options:
            options["points"] = options.pop("filter")
        if "vector" in options:
            options["names"] = options.pop("vector")
        return write_result(self._wait(getattr(self._on(collection_name), method)(**options)))

    # Reads.

    def get_point(self, collection_name, id):
        return point_result(self._wait(self._on(collection_name).get(id)))

    def get_points(self, collection_name, ids, **options):
        found = self._wait(self._on(collection_name).get_many(ids, **options))
        return [point_result(each) for each in found]

    def scroll_points(self, collection_name, order_by=None, limit=10, offset=None, **options):
        """Methods hide pages, so the next page is known from the point after `limit` points."""
        collection = self._on(collection_name)
        if order_by is None:
            found = self._take(collection.scroll(start=offset, **options), limit + 1)
            return points_result(found[:limit], found[limit].id if len(found) > limit else None)
        order = order_by if isinstance(order_by, dict) else {"key": order_by}
        return points_result(self._wait(collection.scroll_by(
            order["key"], limit, descending=order.get("direction") == "desc",
            start=order.get("start_from"), **options)))

    def _take(self, points, count):
        if inspect.isasyncgen(points):
            async def collect():
                return [each async for each in points]
            return self._wait(collect())[:count]
        return list(itertools.islice(points, count))

    def count_points(self, collection_name, **options):
        return {"count": self._wait(self._on(collection_name).count(**options))}

    def facet(self, collection_name, **options):
        found = self._wait(self._on(collection_name).facet(**options))
        return {"hits": [{"value": value, "count": count} for value, count in found]}

    def facet_numbers(self, collection_name, **options):
        found = self._wait(self._on(collection_name).facet_numbers(**options))
        return found._asdict() | {"count": found.values,
                                  "buckets": [{"start": start, "count": count} for start, count in found.buckets]}

    def get_changes(self, collection_name, **options):
        commits, position = self._wait(self._on(collection_name).changes(**options))
        return {"commits": [each._asdict() for each in commits], "position": position}

    def query_points(self, collection_name, **options):
        return points_result(self._wait(self._on(collection_name).search(**with_sparse(options))))

    def query_batch_points(self, collection_name, searches):
        """The searches of a method have the same options."""
        options = {name: value for name, value in searches[0].items() if name != "query"}
        queries = [each["query"] for each in searches]
        found = self._wait(self._on(collection_name).search_many(queries, **options))
        return [points_result(each) for each in found]

    def query_points_groups(self, collection_name, **options):
        found = self._wait(self._on(collection_name).search_groups(**options))
        return {"groups": [group_result(each) for each in found]}

    def find_pairs(self, collection_name, **options):
        found = self._take(self._on(collection_name).pairs(**options), 100)
        return {name: [each[i] for each in found] for i, name in enumerate(("a", "b", "scores"))}

    def search_matrix_pairs(self, collection_name, **options):
        found = self._wait(self._on(collection_name).nearest_pairs(**options))
        return {"pairs": [each._asdict() for each in found]}

    def explain(self, collection_name, **options):
        return self._wait(self._on(collection_name).explain(**options))

    # Transactions.

    def _begin(self, name, **options):
        transaction = self._db.transaction(**options)
        enter = getattr(transaction, "__aenter__", None) or transaction.__enter__
        self._transactions[name] = self._wait(enter())

    def commit_transaction(self, **options):
        return {"commit": self._wait(self._transaction.commit(**options))}

    def rollback_transaction(self):
        self._wait(self._transaction.rollback())

    def set_savepoint(self, name):
        self._wait(self._transaction.set_savepoint(name))

    def rollback_to_savepoint(self, name):
        self._wait(self._transaction.rollback_to_savepoint(name))
