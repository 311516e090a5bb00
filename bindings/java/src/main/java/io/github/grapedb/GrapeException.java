package io.github.grapedb;

/** A call of the database failed. The message says what is wrong, and where.
 *
 *  <p>A request that fails changes nothing. The only exception is {@link Status#UNKNOWN_OUTCOME}. If a
 *  function of the program failed, such as an {@link Embedder}, its exception is the cause. */
public final class GrapeException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final String[] DETAILS = {
        null, "database", "collection", "vector", "point", "transaction", "savepoint", "request"
    };

    /** The kind of a failure. */
    public enum Status {
        /** An argument or a value in a request is invalid. */
        INVALID,
        /** Something does not exist; {@link GrapeException#what} says what. */
        NOT_FOUND,
        /** Something exists already; {@link GrapeException#what} says what. */
        EXISTS,
        /** The request is valid, but this version does not support it. */
        UNSUPPORTED,
        /** A limit was exceeded. */
        LIMIT,
        /** A point has another version than required, or another commit changed data that a transaction
         *  read. Repeat the whole transaction. */
        CONFLICT,
        /** The operating system reported an error, or an embedder failed. */
        IO,
        /** A file is damaged. */
        CORRUPT,
        /** There is not enough memory. */
        NOMEM,
        /** The database is open elsewhere, or too many requests are waiting. */
        BUSY,
        /** The database was closed. */
        CLOSED,
        /** The database was opened by the parent process. */
        FORKED,
        /** An earlier failure stopped all writes. Open the database again. */
        READONLY,
        /** The collection is full until background work has freed space. */
        FULL,
        /** The write may or may not have been committed. Open the database again to find out. */
        UNKNOWN_OUTCOME,
        /** The request or the backup was cancelled. */
        CANCELLED,
        /** A bug in Grape; please report it. */
        INTERNAL,
        /** The transaction timed out, or its process has ended. Repeat the whole transaction. */
        RETRY,
        /** Only in a cluster: an atomic operation would affect several shards. */
        CROSS_SHARD,
        /** The encryption key is missing, wrong or not available, or the database is not encrypted. */
        KEY
    }

    private final Status status;
    private final String what;
    private final String reason;
    private final String field;

    GrapeException(int status, int detail, String message, String reason, String field, Throwable cause) {
        super(message, cause);
        boolean isKnown = status < 0 && -status <= Status.values().length;
        this.status = isKnown ? Status.values()[-status - 1] : Status.INTERNAL;
        this.what = detail > 0 && detail < DETAILS.length ? DETAILS[detail] : null;
        this.reason = reason.isEmpty() ? null : reason;
        this.field = field.isEmpty() ? null : field;
    }

    static GrapeException invalid(String message) {
        return new GrapeException(-1, 0, message, "", "", null);
    }

    /** Returns the kind of the failure. */
    public Status status() {
        return status;
    }

    /** Returns what does not exist, or exists already: {@code "database"}, {@code "collection"},
     *  {@code "vector"}, {@code "point"}, {@code "transaction"}, {@code "savepoint"} or
     *  {@code "request"}; or null. */
    public String what() {
        return what;
    }

    /** Returns why the call failed, such as {@code "wrong_dimension"}, or null. Unlike messages, these names
     *  never change; docs/requests.md lists them. */
    public String reason() {
        return reason;
    }

    /** Returns the member of the request that is wrong, such as {@code "points[3].id"}, or null. */
    public String field() {
        return field;
    }
}
