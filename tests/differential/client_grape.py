"""A database that the test uses through the official Qdrant client instead of JSON requests."""

import grapedb
from pydantic import BaseModel
from qdrant_client.http import models
from qdrant_client.http.exceptions import UnexpectedResponse

from grape_library import Grape, Refused

# The client's names for the members of a request, where they differ.
RENAMED = {"query_points": {"filter": "query_filter", "params": "search_params"},
           "scroll": {"filter": "scroll_filter"}, "count": {"filter": "count_filter"},
           "facet": {"filter": "facet_filter"}}
MODELS = {"filter": models.Filter, "params": models.SearchParams, "order_by": models.OrderBy}


class ClientGrape(Grape):
    """Has the interface of Grape. Requests that Qdrant does not have are sent as JSON."""

    def open(self):
        self.handle = grapedb.open(self.path, background=self.background, durability="none")
        self.client = grapedb.qdrant_client(self.handle)

    def close(self):
        if self.handle:
            self.handle.close()
            self.handle = None

    def begin(self):
        """Does nothing: the client has no transactions."""

    def __call__(self, operation, collection_name=None, **body):
        if not hasattr(self, operation):
            if collection_name is not None:
                body["collection_name"] = collection_name
            try:
                return self.handle.request({operation: body})
            except grapedb.Error as error:
                raise Refused(error.status, str(error)) from error
        try:
            return getattr(self, operation)(collection_name, **body)
        except UnexpectedResponse as error:
            raise Refused(error.status_code, error.content.decode()) from error

    def read(self, name, collection, body):
        """Calls a method of the client that reads points."""
        renamed = RENAMED[name]
        arguments = {renamed.get(key, key): MODELS[key](**value) if key in MODELS else value
                     for key, value in body.items()}
        return getattr(self.client, name)(collection, **arguments)

    def create_collection(self, collection, vectors):
        config = {name: models.VectorParams(**each) for name, each in vectors.items()}
        return self.client.create_collection(collection, vectors_config=config)

    def create_field_index(self, collection, field_name, field_schema):
        if isinstance(field_schema, dict):
            field_schema = models.TextIndexParams(**field_schema)
        self.client.create_payload_index(collection, field_name, field_schema)

    def delete_field_index(self, collection, field_name):
        self.client.delete_payload_index(collection, field_name)

    # Reads

    def query_points(self, collection, **body):
        return plain(self.read("query_points", collection, body))

    def scroll_points(self, collection, **body):
        points, following = self.read("scroll", collection, body)
        return {"points": plain(points), "next_page_offset": following}

    def count_points(self, collection, **body):
        return plain(self.read("count", collection, body))

    def facet(self, collection, **body):
        return plain(self.read("facet", collection, body))

    def get_points(self, collection, ids, with_payload, with_vector):
        found = self.client.retrieve(collection, ids, with_payload, with_vector)
        return plain(found)

    # Changes

    def upsert_points(self, collection, points):
        self.client.upsert(collection, [models.PointStruct(**point) for point in points])

    def update_vectors(self, collection, points):
        self.client.update_vectors(collection, [models.PointVectors(**point) for point in points])

    def delete_points(self, collection, **where):
        self.client.delete(collection, selector(where))

    def set_payload(self, collection, payload, key=None, **where):
        self.client.set_payload(collection, payload, selector(where), key)

    def overwrite_payload(self, collection, payload, **where):
        self.client.overwrite_payload(collection, payload, selector(where))

    def delete_payload(self, collection, keys, **where):
        self.client.delete_payload(collection, keys, selector(where))

    def clear_payload(self, collection, **where):
        self.client.clear_payload(collection, selector(where))

    def delete_vectors(self, collection, vector, **where):
        self.client.delete_vectors(collection, vector, selector(where))

    def batch_update(self, collection, operations):
        batch = models.UpdateOperations(operations=operations)
        self.client.batch_update_points(collection, batch.operations)


def selector(where):
    """Returns the client's form of {"points": ids} or {"filter": tree}."""
    return where["points"] if "points" in where else models.Filter(**where["filter"])


def plain(result):
    """Converts a model to a dictionary, as in a JSON reply. Leaves payloads as they are."""
    if isinstance(result, list):
        return [plain(one) for one in result]
    if not isinstance(result, BaseModel):
        return result
    return {name: plain(value) for name, value in result if value is not None}
