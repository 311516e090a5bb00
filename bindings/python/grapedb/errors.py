"""Exceptions of Grape. All of them are subclasses of `grapedb.Error`.

>>> import grapedb
>>> with grapedb.open(":memory:") as db:
...     try:
...         db.collection("words").count()
...     except grapedb.NotFoundError as error:
...         print(error.what, "|", error)
collection | there is no collection 'words'
"""

from typing import ClassVar


class Error(Exception):
    """A call of the database failed. A request that fails changes nothing, with one exception:
    UnknownOutcomeError.

    The message says what is wrong, and where.
    """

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


class InvalidError(Error, ValueError):
    """An argument or a value in a request is invalid."""

    status = -1


class NotFoundError(Error, LookupError):
    """Something does not exist; `what` says what."""

    status = -2


class ExistsError(Error):
    """Something exists already; `what` says what."""

    status = -3


class UnsupportedError(Error, NotImplementedError):
    """The request is valid, but this version does not support it."""

    status = -4


class LimitError(Error, ValueError):
    """A limit was exceeded. The message names it."""

    status = -5


class ConflictError(Error):
    """A point does not have the required version, or another commit changed data that a
    transaction used. Repeat the whole transaction."""

    status = -6


class IoError(Error, OSError):
    """The operating system reported an error."""

    status = -7


class CorruptError(Error):
    """A file is damaged. The message names it."""

    status = -8


class NoMemoryError(Error, MemoryError):
    """There is not enough memory, or `memory_bytes_max` is too small for the request."""

    status = -9


class BusyError(Error):
    """The directory is open elsewhere, the transaction is in use by another thread, or too many
    asynchronous requests are waiting."""

    status = -10
    retryable = True


class ClosedError(Error, ValueError):
    """The database was closed."""

    status = -11


class ForkedError(Error):
    """The database was opened by the parent process. Open it after the fork instead."""

    status = -12


class ReadOnlyError(Error):
    """An earlier failure stopped all writes. Open the database again."""

    status = -13


class FullError(Error):
    """The collection is full until background work has freed space."""

    status = -14
    retryable = True


class UnknownOutcomeError(Error):
    """The write may or may not have been committed. Open the database again to find out, or repeat
    the write with the same `idempotency_key`."""

    status = -15


class CancelledError(Error):
    """The request was cancelled or has reached its timeout."""

    status = -16


class InternalError(Error):
    """A bug in Grape. Please report it."""

    status = -17


class RetryError(Error):
    """The transaction timed out or is too old. Repeat the whole transaction."""

    status = -18


class CrossShardError(Error):
    """Only in a cluster: an atomic operation would affect several shards."""

    status = -19


class EncryptionKeyError(Error):
    """The encryption key is missing, wrong or not available, or the database is not encrypted."""

    status = -20


_CLASSES = {each.status: each for each in Error.__subclasses__()}
_DETAILS = (None, "database", "collection", "vector", "point", "transaction", "savepoint", "request")


def from_status(status: int, detail: int, message: str, reason: str = "", field: bytes = b"") -> Error:
    """Returns the exception for a failed call of the C library, which calls this function."""
    kind = _CLASSES.get(status, Error)
    what = _DETAILS[detail] if 0 <= detail < len(_DETAILS) else None
    name = field.decode(errors="replace")
    # Members of requests that methods do not have.
    first, _, rest = name.partition(".")
    if rest and first in ("batch", "order_by"):
        name, message = rest, message.removeprefix(first + ".")
    if what == "collection" and name == "collection_name":
        message = message.removeprefix(name + ": ")  # The message contains the name.
    error = kind("the database is closed" if kind is ClosedError else message)
    error.reason = reason or None
    error.field = name or None
    error.status = status
    error.what = what
    return error
