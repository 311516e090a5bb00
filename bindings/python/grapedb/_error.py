"""The base class of the exceptions in errors.py."""

import re
from typing import ClassVar


class Error(Exception):
    """A call of the database failed. A request that fails changes nothing, with one exception:
    UnknownOutcomeError.

    The message says what is wrong, and where.

    >>> import grapedb
    >>> with grapedb.open(":memory:") as db:
    ...     try:
    ...         db.collection("words").count()
    ...     except grapedb.NotFoundError as error:
    ...         print(error.what, "|", error)
    collection | there is no collection 'words'
    """

    __module__ = "grapedb.errors"

    #: The status code, as in grape.h.
    status: int = 0
    #: Whether repeating the same call later may succeed.
    retryable: ClassVar[bool] = False
    #: What does not exist, or exists already: "database", "collection", "vector", "point",
    #: "transaction", "savepoint", "request", or None if this is not known.
    what: str | None = None
    #: Why the call failed, such as "wrong_dimension", or None. Unlike messages, these names never change;
    #: docs/requests.md lists them.
    reason: str | None = None
    #: The argument or member that is wrong, such as "payloads[3].year", or None.
    field: str | None = None


_DETAILS = (None, "database", "collection", "vector", "point", "transaction", "savepoint", "request")
TEXT_AS_ID = ("A string is the id of a point. For a question, use ask(). To search for words, use text={field: words}; "
              "to search by meaning, use a vector, or {'text': ..., 'model': ...} with a model.")


def from_status(status: int, detail: int, message: str, reason: str = "", field: bytes = b"") -> Error:
    """Returns the exception for a failed call of the C library, which calls this function."""
    kind = next((each for each in Error.__subclasses__() if each.status == status), Error)
    what = _DETAILS[detail] if 0 <= detail < len(_DETAILS) else None
    name = field.decode(errors="replace")
    # Members of requests that methods do not have.
    first, _, rest = name.partition(".")
    if rest and first in ("batch", "order_by"):
        name, message = rest, message.removeprefix(first + ".")
    if what == "collection" and name == "collection_name":
        message = message.removeprefix(name + ": ")  # The message contains the name.
    error = kind("the database is closed" if kind.__name__ == "ClosedError" else message)
    error.reason = reason or None
    error.field = name or None
    error.status = status
    error.what = what
    if reason == "no_point" and "query" in name.split(".") and not re.search(r"no point (\d+|[\da-f-]{36})$", message):
        error.add_note(TEXT_AS_ID)
    return error
