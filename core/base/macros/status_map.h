// The list of status codes, whose values are those of the C ABI and never change. Thread-safe.
#pragma once

// Name, value, text, and whether the same call can succeed if it is repeated unchanged.
#define GRAPE_STATUS_MAP(X)                                                                   \
    X(ok, 0, "ok", false)                                                                     \
    X(invalid, -1, "invalid argument", false)                                                 \
    X(not_found, -2, "not found", false)                                                      \
    X(exists, -3, "already exists", false)                                                    \
    X(unsupported, -4, "not supported", false)                                                \
    X(limit, -5, "limit exceeded", false)                                                     \
    X(conflict, -6, "conflict with another change", false)                                    \
    X(io, -7, "input/output error", false)                                                    \
    X(corrupt, -8, "damaged data", false)                                                     \
    X(nomem, -9, "out of memory", true)                                                       \
    X(busy, -10, "in use by another handle or process", true)                                 \
    X(closed, -11, "handle is closed", false)                                                 \
    X(forked, -12, "handle was inherited by a forked process", false)                         \
    X(readonly, -13, "database is read-only", false)                                          \
    X(full, -14, "collection is full", true)                                                  \
    X(unknown_outcome, -15, "write outcome is unknown until the database is reopened", false) \
    X(cancelled, -16, "cancelled", true)                                                      \
    X(internal, -17, "internal error", false)                                                 \
    X(retry, -18, "transaction has ended; run it again", false)                               \
    X(cross_shard, -19, "operation spans several shards", false)                              \
    X(key, -20, "missing or wrong encryption key", false)
