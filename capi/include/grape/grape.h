/* grape.h: the C interface of Grape, a vector database that runs inside your program.
 *
 * Contents:
 *
 *    1  Example              a complete program
 *    2  Conventions          ownership, NULL, struct sizes, limits
 *    3  Threads and fork     what may be called from where
 *    4  Versions             grape_version, grape_abi_version, grape_build_info
 *    5  Status codes         grape_status_name, grape_status_text, grape_status_retryable
 *    6  Errors and buffers   grape_error_reason, grape_error_field, grape_buffer_release
 *    7  Databases            grape_open, grape_close, grape_flush, grape_set_stop
 *    8  Simple calls         collections, points and searches with plain C arrays
 *    9  Requests             grape_request: everything else, as JSON or FlatBuffers
 *   10  Asynchronous calls   grape_submit, grape_cancel, grape_interrupt, grape_poll
 *   11  Backup               grape_backup, grape_restore
 *   12  Qdrant's REST API    grape_rest
 *   13  Texts and models     grape_register_embedder
 *   14  Change feed          grape_changes
 *   15  Health and repair    grape_health, grape_salvage, grape_change_key,
 *                            grape_describe_archive, grape_restore_collection
 *
 * 1  Example
 * ----------
 *
 *     #include <grape/grape.h>
 *     #include <stdio.h>
 *
 *     int main(void) {
 *         const uint64_t ids[2] = {1, 2};
 *         const float vectors[2][3] = {{1, 0, 0}, {0, 1, 0}};
 *         const char* payloads[2] = {"{\"name\": \"east\"}", "{\"name\": \"north\"}"};
 *         const float query[3] = {0.9f, 0.1f, 0};
 *         grape_error error = GRAPE_ERROR_INIT;
 *         grape_db* db = NULL;
 *         uint64_t found_ids[5];
 *         float scores[5];
 *         size_t found = 0;
 *
 *         grape_status status = grape_open("my.grape", NULL, &db, &error);
 *         if (status == GRAPE_OK)
 *             status = grape_create_collection(db, "places", 3, GRAPE_COSINE,  // 3 dimensions
 *                                              GRAPE_IF_NOT_EXISTS, &error);
 *         if (status == GRAPE_OK)
 *             status = grape_upsert(db, "places", ids, &vectors[0][0], 2, 3, payloads, &error);
 *         if (status == GRAPE_OK)
 *             status = grape_search(db, "places", query, 3, 5, NULL,  // no filter
 *                                   found_ids, scores, NULL, &found, &error);
 *         if (status != GRAPE_OK) printf("%s: %s\n", grape_status_name(status), error.message);
 *         for (size_t i = 0; i < found; i++)
 *             printf("%llu %f\n", (unsigned long long)found_ids[i], scores[i]);
 *         grape_close(db, NULL);
 *         return status == GRAPE_OK ? 0 : 1;
 *     }
 *
 * Compile it with: cc first.c $(pkg-config --cflags --libs grape)
 *
 * 2  Conventions
 * --------------
 *
 *  - Functions that can fail return a grape_status: GRAPE_OK (0) or a negative value. Their last
 *    parameter is a `grape_error *` for the description of the failure. It may be NULL.
 *  - A request that fails changes nothing. The only exception is GRAPE_E_UNKNOWN_OUTCOME.
 *  - Ownership:
 *      Arguments are borrowed until the call returns. The library copies what it keeps.
 *      grape_submit() borrows the data of blobs until the request completes.
 *      A handle from a `grape_db **` parameter belongs to the caller: call grape_close().
 *      Bytes from a `grape_buffer *` parameter belong to the caller: call grape_buffer_release(),
 *      never free().
 *      A returned `const char *` belongs to the library and stays valid.
 *  - Output parameters are cleared first: after a failure, a handle is NULL, a buffer is empty and
 *    a count is 0.
 *  - Passing NULL for a required argument returns GRAPE_E_INVALID. The message names the argument.
 *  - Text is UTF-8. Strings end with a zero byte.
 *  - All constants are enumerators, and bindings can be generated from this header. Python's cffi,
 *    for example, reads the output of: cc -E -P -D'__attribute__(x)=' grape.h
 *  - Option structs start with `struct_size`. Initialise them with their _INIT macro or their
 *    _init() function. A field that is 0 has its default value. Later versions may add fields at
 *    the end.
 *  - The library never writes to stdout or stderr, never aborts in a release build, installs no
 *    signal handlers and throws no exceptions.
 *  - Limits: collection names 255 bytes; vector names 200 bytes; 64 vectors per point; 65,536
 *    dimensions; text ids 255 bytes; payloads 4 MiB; JSON requests 256 MiB and 64 levels of
 *    nesting; FlatBuffers requests 1 GiB; 4,000,000 points and 1,024 blobs per request;
 *    10,000,000 results per batch of searches. Exceeding a limit returns
 *    GRAPE_E_LIMIT; the message names the field and the limit.
 *
 * 3  Threads and fork
 * -------------------
 *
 *    grape_db                any number of threads at the same time; readers never wait for writers
 *    grape_close()           one thread; it ends running reads and waits for other running calls
 *    grape_buffer            one thread at a time; may outlive the database
 *    grape_error, options    one thread at a time
 *    log callback            called from any thread, possibly from several at the same time
 *    completion function     called from threads of the library, possibly from several at the same
 *                            time
 *    embedder                called from the thread of the request, or from threads of the library
 *                            for grape_submit(), possibly from several at the same time
 *
 * Calls return when their work is done, except grape_submit(). Threads of the library block all
 * signals and inherit the priority of the thread that started them.
 *
 * A call needs at most 128 KiB of stack, not counting callbacks. To end one early, use
 * grape_set_stop(); pthread_cancel() would abort the process.
 *
 * Opening a directory that is already open, in any process, returns GRAPE_E_BUSY, unless all
 * handles use GRAPE_OPEN_SHARED (see grape_open_options). After fork(), a child process cannot use
 * its parent's handles: every call returns GRAPE_E_FORKED. The child may open other databases, and
 * the same one with GRAPE_OPEN_SHARED.
 */
#ifndef GRAPE_GRAPE_H
#define GRAPE_GRAPE_H

#include <stddef.h>
#include <stdint.h>

#if defined(_WIN32) && defined(GRAPE_SHARED)
#ifdef GRAPE_BUILDING
#define GRAPE_API __declspec(dllexport)
#else
#define GRAPE_API __declspec(dllimport)
#endif
#elif defined(__GNUC__)
#define GRAPE_API __attribute__((visibility("default")))
#else
#define GRAPE_API
#endif
#ifdef __GNUC__
#define GRAPE_CHECKED __attribute__((warn_unused_result))
#else
#define GRAPE_CHECKED
#endif
#ifdef __cplusplus
#define GRAPE_NOEXCEPT noexcept
extern "C" {
#else
#define GRAPE_NOEXCEPT
#endif

/* 4  Versions
 * -----------
 * The version of this header. Later versions only add to the interface: a program works with the
 * library that it was compiled for, and with all later ones. */
#define GRAPE_VERSION_MAJOR 0
#define GRAPE_VERSION_MINOR 5
#define GRAPE_VERSION_PATCH 0
#define GRAPE_VERSION_STRING "0.5.0"

/* The interface version that a program was compiled for: major << 16 | minor. */
#define GRAPE_API_VERSION (GRAPE_VERSION_MAJOR << 16 | GRAPE_VERSION_MINOR)

/** Returns the version of the loaded library, for example "0.5.0". */
GRAPE_API const char* grape_version(void) GRAPE_NOEXCEPT;

/** Returns the GRAPE_API_VERSION of the loaded library. If it is less than that of the header, the
 *  library is too old for the program, and grape_open() returns GRAPE_E_UNSUPPORTED. */
GRAPE_API uint32_t grape_abi_version(void) GRAPE_NOEXCEPT;

/** Returns one line for bug reports: version, compiler and build options. */
GRAPE_API const char* grape_build_info(void) GRAPE_NOEXCEPT;

/* 5  Status codes
 * ---------------
 * Values never change. Treat unknown negative values as errors. */
typedef int32_t grape_status;
enum {
    GRAPE_OK = 0,
    /* An argument or a value in a request is invalid. */
    GRAPE_E_INVALID = -1,
    /* Something does not exist; grape_error.detail says what. */
    GRAPE_E_NOT_FOUND = -2,
    /* Something exists already; grape_error.detail says what. */
    GRAPE_E_EXISTS = -3,
    /* The request is valid, but this version does not support it. */
    GRAPE_E_UNSUPPORTED = -4,
    /* A limit was exceeded. The message names it. */
    GRAPE_E_LIMIT = -5,
    /* A point does not have the required version, or another commit changed data that a transaction
     * used. Repeat the whole transaction. */
    GRAPE_E_CONFLICT = -6,
    /* The operating system reported an error. */
    GRAPE_E_IO = -7,
    /* A file is damaged. The message names it. */
    GRAPE_E_CORRUPT = -8,
    /* There is not enough memory, or the memory limit is too small for the request. */
    GRAPE_E_NOMEM = -9,
    /* The directory is open elsewhere, the transaction is in use by another call, or too many
     * asynchronous requests or their results are waiting. */
    GRAPE_E_BUSY = -10,
    /* The database was closed, or is being closed. */
    GRAPE_E_CLOSED = -11,
    /* The database was opened by the parent process. Open it after the fork instead. */
    GRAPE_E_FORKED = -12,
    /* The database was opened read-only, or a failure has stopped all writes until it is opened
     * again. */
    GRAPE_E_READONLY = -13,
    /* The collection is full until background work has freed space. */
    GRAPE_E_FULL = -14,
    /* The write may or may not have been committed. Open the database again to find out, or repeat
     * the write with the same idempotency key. */
    GRAPE_E_UNKNOWN_OUTCOME = -15,
    /* The request was cancelled or has reached its timeout. */
    GRAPE_E_CANCELLED = -16,
    /* A bug in Grape. Please report it. */
    GRAPE_E_INTERNAL = -17,
    /* The transaction timed out, is too old, or its process has ended. Repeat the whole
     * transaction. */
    GRAPE_E_RETRY = -18,
    /* Only in a cluster: an atomic operation would affect several shards. */
    GRAPE_E_CROSS_SHARD = -19,
    /* The encryption key is missing, wrong or not available, or the database is not encrypted. */
    GRAPE_E_KEY = -20
};

/** Returns the name of a status, for example "GRAPE_E_NOT_FOUND", or "unknown status". */
GRAPE_API const char* grape_status_name(grape_status status) GRAPE_NOEXCEPT;

/** Returns a short description of a status, for example "not found", or "unknown status". */
GRAPE_API const char* grape_status_text(grape_status status) GRAPE_NOEXCEPT;

/** Returns 1 if repeating the same call later may succeed, otherwise 0. After GRAPE_E_CONFLICT and
 *  GRAPE_E_RETRY, repeat the whole transaction instead. */
GRAPE_API int32_t grape_status_retryable(grape_status status) GRAPE_NOEXCEPT;

/* 6  Errors and buffers
 * --------------------- */

/* grape_error.detail: what GRAPE_E_NOT_FOUND or GRAPE_E_EXISTS refers to. */
enum {
    GRAPE_DETAIL_NONE = 0,       /* not specified */
    GRAPE_DETAIL_DATABASE = 1,   /* a database or its directory */
    GRAPE_DETAIL_COLLECTION = 2, /* a collection or an alias */
    GRAPE_DETAIL_VECTOR = 3,     /* a named vector */
    GRAPE_DETAIL_POINT = 4,
    GRAPE_DETAIL_TRANSACTION = 5,
    GRAPE_DETAIL_SAVEPOINT = 6,
    GRAPE_DETAIL_REQUEST = 7 /* a submitted request */
};

/** Receives the description of a failure. Every call with this parameter writes it: after
 *  success, `status` is GRAPE_OK and `message` is empty. The library allocates no memory for it,
 *  so a local variable is enough. It does not have to be initialised. */
typedef struct grape_error {
    grape_status status; /* the value that the call returned */
    int32_t detail;      /* GRAPE_DETAIL_... */
    char message[248];   /* what is wrong, and where; cut if it is longer */
} grape_error;

#define GRAPE_ERROR_INIT \
    {                    \
        0, 0, {          \
            0            \
        }                \
    }

/** Returns why the call failed, such as "wrong_dimension", or "" if the status says all that is
 *  known. Unlike messages, these names never change. docs/requests.md lists them. */
GRAPE_API const char* grape_error_reason(const grape_error* error) GRAPE_NOEXCEPT;

/** Copies the name of the argument or member that is wrong, such as "points[3].id", or "" if there
 *  is none. Like snprintf(), writes at most `size` bytes and returns the whole length, which is
 *  less than the size of `message`. Both functions also work on a copy of the whole struct. */
GRAPE_API size_t grape_error_field(const grape_error* error, char* field,
                                   size_t size) GRAPE_NOEXCEPT;

/** Bytes that belong to the caller, such as a reply. `data` is aligned to 8 bytes and is
 *  followed by a zero byte that `size` does not count, so JSON can be used as a C string. The
 *  bytes stay valid after the database is closed. A call that fills a buffer overwrites its
 *  previous content, so release that first. */
typedef struct grape_buffer {
    const char* data;
    size_t size;
    void* owner; /* used by the library */
} grape_buffer;

#define GRAPE_BUFFER_INIT \
    { NULL, 0, NULL }

/** Frees the bytes and empties the buffer. `buffer` may be NULL or empty. */
GRAPE_API void grape_buffer_release(grape_buffer* buffer) GRAPE_NOEXCEPT;

/* 7  Databases
 * ------------ */

/** An open database. The handle is opaque: never dereference it. Using a closed handle returns
 *  GRAPE_E_CLOSED. */
typedef struct grape_db grape_db;

/* When a write is on disk. At every level, commits are atomic, and a crash never loses a commit but
 * keeps a later one. */
enum {
    GRAPE_DURABILITY_FULL = 1,  /* before the call returns; survives power loss */
    GRAPE_DURABILITY_GROUP = 2, /* at most group_delay_ms later */
    GRAPE_DURABILITY_NONE = 3   /* when the operating system writes it; survives a crash of the
                                   process, but not of the system */
};

/* Flags of grape_open_options. */
enum {
    GRAPE_OPEN_MUST_EXIST = 1,    /* return GRAPE_E_NOT_FOUND instead of creating a database */
    GRAPE_OPEN_IN_MEMORY = 2,     /* no files; the path must be NULL or "" */
    GRAPE_OPEN_NO_BACKGROUND = 4, /* flush and compact only on request */
    GRAPE_OPEN_NO_AUTOMATIC_INDEXES = 8, /* do not create payload indexes for frequent filters */
    GRAPE_OPEN_SHARED = 16, /* several processes use the directory at the same time; see below */
    /* Read all collections before grape_open() returns, so that the first searches are fast. */
    GRAPE_OPEN_WARM_UP = 32,
    GRAPE_OPEN_READ_ONLY = 64,    /* write nothing; see below */
    GRAPE_OPEN_LOW_PRIORITY = 128 /* background work gives way to other threads */
};

/* The states of a database, in their order. */
enum {
    GRAPE_STATE_OPENING = 1,
    GRAPE_STATE_WARMING_UP = 2, /* only with GRAPE_OPEN_WARM_UP */
    GRAPE_STATE_READY = 3,
    GRAPE_STATE_CLOSING = 4,
    GRAPE_STATE_CLOSED = 5 /* also if opening fails after GRAPE_STATE_OPENING */
};

/** Is called when the database enters a state, by the thread that opens or closes it. The function
 *  must not use that database, and must not throw. */
typedef void (*grape_state_fn)(void* ctx, int32_t state);

/* Levels of log messages. */
enum { GRAPE_LOG_ERROR = 1, GRAPE_LOG_WARNING = 2, GRAPE_LOG_INFO = 3, GRAPE_LOG_DEBUG = 4 };

/** Receives log messages. `message` is valid during the call. The function must not use the
 *  database that is logging, and must not throw. */
typedef void (*grape_log_fn)(void* ctx, int32_t level, const char* message);

/** A request to a server, with the method POST. The pointers are valid during the call. */
typedef struct grape_http_request {
    const char* url;
    const char* const* headers; /* each like "api-key: secret" */
    size_t header_count;
    const void* body;
    size_t body_bytes;
    uint64_t timeout_ms; /* 0: no limit */
} grape_http_request;

/** Receives the response from a transport. */
typedef struct grape_http_response grape_http_response;

/** Passes the status and the body of a response, also of an HTTP error, to the library. A transport
 *  calls this once, or for each part of the body. After an error, it should return. */
GRAPE_API grape_status grape_http_receive(grape_http_response* response, int32_t http_status,
                                          const void* data, size_t size) GRAPE_NOEXCEPT;

/** Sends a request for a handle with a URL, instead of libcurl, and waits for the response. Any
 *  thread may call it, also several at the same time. It must not follow redirects, and should
 *  return when grape_is_stopped() does.
 *
 *  @return GRAPE_OK after a whole response, GRAPE_E_BUSY if the server has certainly not got the
 *          request, and otherwise GRAPE_E_IO. Write what is wrong into `error->message` */
typedef grape_status (*grape_transport_fn)(void* ctx, const grape_http_request* request,
                                           grape_http_response* response, grape_error* error);

/** Options of grape_open().
 *
 *  With GRAPE_OPEN_SHARED, several processes can use a directory at the same time, and one
 *  process can open it several times. The first handle opens the database and becomes its owner.
 *  The others send their calls to the owner through a Unix socket in the directory. All functions
 *  work as usual. When the owner closes its handle, exits or is killed, another handle opens the
 *  database and becomes the owner. Interrupted calls are repeated, and each write is applied once.
 *
 *   - All processes must use the flag and the same version of the library, and belong to the same
 *     user. Otherwise grape_open() fails.
 *   - `durability`, `group_delay_ms` and the limits of grape_submit() are those of the handle that
 *     is called. The other options are those of the owner, so it is best to use the same ones
 *     everywhere.
 *   - Transactions end with their owner: their next request returns GRAPE_E_RETRY.
 *   - If the owner does not answer for some seconds, for example because a debugger has stopped
 *     it, calls return GRAPE_E_BUSY, or GRAPE_E_UNKNOWN_OUTCOME if a write was already sent. The
 *     message contains its process id. Calls work again when the owner continues or ends.
 *   - A write that was interrupted also returns GRAPE_E_UNKNOWN_OUTCOME if it cannot be repeated,
 *     for example because another process has opened the database without the flag. A backup does
 *     if the interrupted one has left a copy; delete that copy.
 *   - grape_close() of the owner first finishes the writes and backups that other processes have
 *     sent.
 *   - `pause_background` ends with the owner.
 *   - A request with its blobs, or a reply, can have at most 4 GiB.
 *   - Where the file system has no sockets, the first handle uses the database alone and logs a
 *     warning.
 *
 *  With GRAPE_OPEN_READ_ONLY, the database must exist, and no file is created or changed. So it may
 *  be on a read-only file system. Writes return GRAPE_E_READONLY. Any number of processes can open
 *  it in this way, and GRAPE_OPEN_SHARED has no effect. Such handles and those that can write
 *  exclude each other: the later grape_open() returns GRAPE_E_BUSY.
 *
 *  A handle belongs to its directory, and follows it when it is renamed. After the database was
 *  deleted or replaced, writes fail; close the handle.
 *
 *  With `memory_bytes_max`, the database limits its own memory: vectors that are not flushed
 *  yet, caches, requests and replies, pinned vectors and graph builds. Writes wait until there
 *  is room. A request that cannot fit returns GRAPE_E_NOMEM. Memory-mapped files do not count.
 *
 *  With `archive`, a folder or s3://BUCKET/FOLDER, all changes are sent there in the background.
 *  Such an address as the path opens the archive itself, for reading (docs/archive.md).
 *
 *  With `key`, a new database is encrypted, and an existing one must have been encrypted with this
 *  key. This needs OpenSSL 3 at run time. docs/encryption.md explains the three forms:
 *
 *      passphrase:TEXT
 *      file:PATH            a file with 32 random bytes, or with 64 hexadecimal digits
 *      pkcs11:token=LABEL;object=LABEL?module-path=PATH&pin-source=PATH */
typedef struct grape_open_options {
    uint32_t struct_size;    /* sizeof(grape_open_options) */
    uint32_t api_version;    /* GRAPE_API_VERSION */
    uint64_t flags;          /* GRAPE_OPEN_..., combined with | */
    int32_t durability;      /* GRAPE_DURABILITY_... of writes; default full */
    uint32_t group_delay_ms; /* for GRAPE_DURABILITY_GROUP: 1 to 10,000; default 10 */
    grape_log_fn log;        /* NULL: no log messages */
    void* log_ctx;
    /* If set, called exactly once with log_ctx: by grape_close(), or by grape_open() on failure. */
    void (*log_ctx_free)(void* ctx);
    uint32_t submit_threads_max; /* of grape_submit(): up to 1,024; default: one per core */
    uint32_t submit_waiting_max; /* waiting requests: up to 1,000,000; default 4,096 */
    uint64_t memory_bytes_max;   /* at least 16 MiB; default: no limit */
    uint64_t close_timeout_ms;   /* see grape_close(); default: no limit */
    const char* key;             /* NULL: no encryption */
    /* Called with log_ctx; may be NULL. With GRAPE_OPEN_SHARED, only the owner has states. */
    grape_state_fn on_state;
    uint64_t build_threads_max;   /* that build an index for `optimize`; default: one per core */
    grape_transport_fn transport; /* for a URL; called with log_ctx; NULL: libcurl */
    const char* archive;          /* NULL: as at the last opening; "off": none */
} grape_open_options;

#define GRAPE_OPEN_OPTIONS_INIT                                                                   \
    {                                                                                             \
        (uint32_t)sizeof(grape_open_options), GRAPE_API_VERSION, 0, 0, 0, NULL, NULL, NULL, 0, 0, \
            0, 0, NULL, NULL, 0, NULL, NULL                                                       \
    }

/** Sets all options to their defaults, like GRAPE_OPEN_OPTIONS_INIT, for languages without C
 *  macros. `struct_size` is the size of the caller's struct; nothing beyond it is written. */
GRAPE_API void grape_open_options_init(grape_open_options* options,
                                       uint32_t struct_size) GRAPE_NOEXCEPT;

/** Opens the database in a directory and creates it if necessary, with its parent directories.
 *
 *  Damage is never hidden: a database with missing or damaged files returns GRAPE_E_CORRUPT,
 *  either here or in the requests that need these files. Opening never deletes data.
 *
 *  Two signals can end the process: SIGXFSZ if a file exceeds RLIMIT_FSIZE (ignore the signal to
 *  get an error instead), and SIGBUS if a memory-mapped file is truncated by another program or
 *  cannot be read.
 *
 *  With a URL instead of a path, the handle sends its calls to a grape-server or a cluster:
 *
 *      https://db1:6333,db2:6333,db3:6333?api_key=KEY
 *
 *  It repeats calls that fail on the way, and each write is applied once. docs/url.md has the
 *  parameters, and the few differences from a directory.
 *
 *  @param path     the directory, or a URL that begins with http:// or https://
 *  @param options  NULL for the defaults
 *  @param out      receives the handle */
GRAPE_API GRAPE_CHECKED grape_status grape_open(const char* path, const grape_open_options* options,
                                                grape_db** out, grape_error* error) GRAPE_NOEXCEPT;

/** Closes a database and releases the directory. Afterwards the handle is closed, even if an error
 *  is returned. `db` may be NULL. Acknowledged writes are also safe without this call.
 *
 *  Ends reads, `optimize` and `erase_deleted` in other threads (GRAPE_E_CLOSED). Cancels submitted
 *  requests, except running writes (GRAPE_E_CANCELLED). Waits for all other running calls.
 *
 *  There is one exception. If requests or backups are still running after `close_timeout_ms`, it
 *  returns GRAPE_E_BUSY, and the message names them. The handle then works only for grape_health()
 *  and for another grape_close(); processes that share the database wait until then. The timeout
 *  does not cover embedders, the final flush, or calls that run in another process.
 *
 *  Do not call it from any callback: it would fail without closing, or never return. */
GRAPE_API grape_status grape_close(grape_db* db, grape_error* error) GRAPE_NOEXCEPT;

/** Makes all writes so far durable and moves vectors from memory to their files. */
GRAPE_API GRAPE_CHECKED grape_status grape_flush(grape_db* db, grape_error* error) GRAPE_NOEXCEPT;

/** Gives memory back to the system: moves recent writes to their files, empties caches and, with
 *  glibc, trims the heap of the program. Later calls are slower for a while. */
GRAPE_API grape_status grape_release_memory(grape_db* db, grape_error* error) GRAPE_NOEXCEPT;

/** Returns a value other than 0 to stop a call. It must not use a database. */
typedef int32_t (*grape_stop_fn)(void* ctx);

/** A token that ends calls early, also those that run in another process:
 *
 *      grape_stop stop = GRAPE_STOP_INIT;
 *      stop.timeout_ms = 250;
 *      grape_stop* before = grape_set_stop(&stop);
 *      status = grape_search(db, ...);
 *      grape_set_stop(before);
 *
 *  A call that is stopped returns GRAPE_E_CANCELLED, and has changed no data. A write that is too
 *  far along completes. docs/threading.md lists the steps that cannot end early.
 *  Several threads may use the same token. Change its members only while no call uses it. */
typedef struct grape_stop {
    uint32_t struct_size; /* sizeof(grape_stop) */
    uint32_t requested;   /* set by grape_request_stop(); 0 lets calls run again */
    uint64_t timeout_ms;  /* for each call; 0: no limit */
    grape_stop_fn poll;   /* NULL, or called on the thread of the call about every 50 ms */
    void* poll_ctx;
} grape_stop;

#define GRAPE_STOP_INIT \
    { (uint32_t)sizeof(grape_stop), 0, 0, NULL, NULL }

/** Sets the token for the calling thread's later calls, except grape_open(), grape_close() and
 *  grape_submit(). The token must exist until it is replaced; NULL removes it.
 *
 *  @return the token that the thread had before, or NULL */
GRAPE_API grape_stop* grape_set_stop(grape_stop* stop) GRAPE_NOEXCEPT;

/** Stops the running and later calls that use the token, and does not wait for them. Any thread or
 *  signal handler may call this. */
GRAPE_API void grape_request_stop(grape_stop* stop) GRAPE_NOEXCEPT;

/** For embedders: returns 1 if the call that this thread works for is stopped, and otherwise 0. The
 *  reason can be its token, grape_cancel(), grape_interrupt(), or for a read grape_close(). The
 *  embedder should then return; its result is ignored. Other threads always get 0. */
GRAPE_API int32_t grape_is_stopped(void) GRAPE_NOEXCEPT;

/* 8  Simple calls
 * ---------------
 * For collections with one unnamed vector of 32-bit floats and numeric ids. Requests (section 9)
 * can use the same collections. */

/* How vectors are compared. */
enum {
    GRAPE_COSINE = 1,    /* cosine similarity; higher is nearer. Vectors are stored normalised */
    GRAPE_DOT = 2,       /* dot product; higher is nearer */
    GRAPE_EUCLID = 3,    /* Euclidean distance; lower is nearer */
    GRAPE_MANHATTAN = 4, /* Manhattan distance; lower is nearer */
    /* The number of bits that differ; lower is nearer. Each dimension is a byte of 8 bits, given as
     * a whole number from 0 to 255. */
    GRAPE_HAMMING = 5
};

/* Flags of grape_create_collection(). */
enum {
    /* Succeed if the collection exists with the same dimension and distance. If it exists with
     * others, return GRAPE_E_EXISTS. */
    GRAPE_IF_NOT_EXISTS = 1
};

/** Creates a collection.
 *
 *  @param name      1 to 255 bytes, without control characters and < > : " / \ | ? *
 *  @param dim       length of the vectors: 1 to 65,536
 *  @param distance  GRAPE_COSINE, GRAPE_DOT, GRAPE_EUCLID, GRAPE_MANHATTAN or GRAPE_HAMMING
 *  @param flags     0 or GRAPE_IF_NOT_EXISTS */
GRAPE_API GRAPE_CHECKED grape_status grape_create_collection(grape_db* db, const char* name,
                                                             uint32_t dim, int32_t distance,
                                                             uint32_t flags,
                                                             grape_error* error) GRAPE_NOEXCEPT;

/** Deletes a collection with all its points. */
GRAPE_API GRAPE_CHECKED grape_status grape_delete_collection(grape_db* db, const char* name,
                                                             grape_error* error) GRAPE_NOEXCEPT;

/** Inserts points. Points with the same ids are replaced. Either all points are written or none.
 *
 *  @param ids            `count` ids
 *  @param vectors        `count` vectors of `dim` floats, one after another
 *  @param payloads_json  NULL, or `count` strings: each a JSON object, or NULL for no payload */
GRAPE_API GRAPE_CHECKED grape_status grape_upsert(grape_db* db, const char* collection,
                                                  const uint64_t* ids, const float* vectors,
                                                  size_t count, uint32_t dim,
                                                  const char* const* payloads_json,
                                                  grape_error* error) GRAPE_NOEXCEPT;

/** Finds the points whose vectors are nearest to `vector`, nearest first. Searches in large
 *  collections are approximate; use a request with `exact` for exact results.
 *
 *  @param vector       `dim` floats
 *  @param limit        maximum number of points: 1 to 1,000,000
 *  @param filter_json  NULL, or a filter: {"must": [{"key": "year", "range": {"gte": 1990}}]}.
 *                      docs/filters.md describes all conditions
 *  @param ids          receives up to `limit` ids. If the id of one of these points is a UUID or a
 *                      text, the call returns GRAPE_E_UNSUPPORTED: use grape_request() instead
 *  @param scores       NULL, or receives the scores
 *  @param payloads     NULL, or receives the payloads as a JSON array in the same order
 *  @param found        receives the number of points */
GRAPE_API GRAPE_CHECKED grape_status grape_search(grape_db* db, const char* collection,
                                                  const float* vector, uint32_t dim, size_t limit,
                                                  const char* filter_json, uint64_t* ids,
                                                  float* scores, grape_buffer* payloads,
                                                  size_t* found, grape_error* error) GRAPE_NOEXCEPT;

/** Returns the payload of a point as a JSON object. Returns GRAPE_E_NOT_FOUND with
 *  GRAPE_DETAIL_POINT if the point does not exist. */
GRAPE_API GRAPE_CHECKED grape_status grape_get(grape_db* db, const char* collection, uint64_t id,
                                               grape_buffer* payload,
                                               grape_error* error) GRAPE_NOEXCEPT;

/** Deletes points. Ids that do not exist are ignored. */
GRAPE_API GRAPE_CHECKED grape_status grape_delete(grape_db* db, const char* collection,
                                                  const uint64_t* ids, size_t count,
                                                  grape_error* error) GRAPE_NOEXCEPT;

/** Counts the points of a collection.
 *
 *  @param filter_json  NULL to count all points, or a filter as in grape_search()
 *  @param count        receives the number */
GRAPE_API GRAPE_CHECKED grape_status grape_count(grape_db* db, const char* collection,
                                                 const char* filter_json, uint64_t* count,
                                                 grape_error* error) GRAPE_NOEXCEPT;

/* 9  Requests
 * -----------
 * grape_request() gives access to all operations: named vectors, UUID and text ids, payload
 * changes, aliases, batches, transactions, scrolling, facets, statistics. docs/requests.md lists
 * them. `encoding` says how the request and the reply are encoded.
 *
 * GRAPE_JSON: an object with one member, the operation. Its value is the body of the same request
 * in Qdrant's REST API, plus "collection_name":
 *
 *     {"upsert_points": {"collection_name": "places", "points": [
 *         {"id": 3, "vector": [0, 0, 1], "payload": {"name": "up"}}]}}
 *     {"query_points": {"collection_name": "places", "query": [1, 0, 0], "limit": 3,
 *         "with_payload": true}}
 *
 * The reply is {"result": ..., "status": "ok", "time": 0.0001}, with the time in seconds. With
 * grape_call() of values.h, the result comes as plain structs instead.
 *
 * GRAPE_FLATBUFFERS: a Request of schema/request.fbs. The reply is a Reply of schema/reply.fbs.
 *
 * GRAPE_MIXED: the request is JSON and the reply is a Reply of schema/reply.fbs. Requests are then
 * as easy to write as JSON, and vectors in replies are not converted to text. */
enum { GRAPE_JSON = 1, GRAPE_FLATBUFFERS = 2, GRAPE_MIXED = 3 };
/* Add one of these to GRAPE_FLATBUFFERS or GRAPE_MIXED. With GRAPE_BINARY_PAYLOADS, the payloads of
 * points have their binary form (docs/formats/payload.md) instead of JSON. With GRAPE_COLUMNS,
 * their binary values come in one column for each key, and UUIDs in an array (Points in reply.fbs).
 */
enum { GRAPE_BINARY_PAYLOADS = 256, GRAPE_COLUMNS = 512 };

/* Types of the elements of a blob. */
enum {
    GRAPE_F32 = 1, /* 32-bit float */
    GRAPE_F16 = 2, /* 16-bit IEEE float */
    GRAPE_U8 = 3,  /* unsigned 8-bit integer */
    GRAPE_U64 = 4, /* unsigned 64-bit integer, for ids */
    GRAPE_I8 = 7   /* signed 8-bit integer */
};

/** An array that is passed next to a message, so that vectors and ids are neither copied nor
 *  printed as text. In JSON, {"blob": 0, "row": 3} refers to one row of the first blob and
 *  {"blob": 0} to all of its rows. `data` and `stride_bytes` must be multiples of the element
 *  size. */
typedef struct grape_blob {
    const void* data;
    uint64_t rows;
    uint64_t stride_bytes; /* distance between the starts of two rows; 0: no gaps */
    uint32_t type;         /* GRAPE_F32, GRAPE_F16, GRAPE_U8, GRAPE_I8 or GRAPE_U64 */
    uint32_t dim;          /* elements per row; 1 for ids */
} grape_blob;

/** Executes a request.
 *
 *  @param encoding       GRAPE_JSON, GRAPE_FLATBUFFERS or GRAPE_MIXED
 *  @param request        the message
 *  @param request_bytes  its size, without a zero byte at the end
 *  @param blobs          the arrays that the message refers to; NULL if `blob_count` is 0
 *  @param reply          receives the reply; NULL to ignore it */
GRAPE_API GRAPE_CHECKED grape_status grape_request(grape_db* db, uint32_t encoding,
                                                   const void* request, size_t request_bytes,
                                                   const grape_blob* blobs, size_t blob_count,
                                                   grape_buffer* reply,
                                                   grape_error* error) GRAPE_NOEXCEPT;

/* 10  Asynchronous calls
 * ----------------------
 * grape_submit() takes the same arguments as grape_request() and returns immediately. A thread of
 * the library executes the request. The result is delivered in one of two ways:
 *
 *  - With a completion function, the library calls it on one of its threads:
 *
 *        static void done(void* ctx, grape_status status, grape_buffer* reply,
 *                         const grape_error* error) {
 *            struct job* job = ctx;
 *            if (status != GRAPE_OK) fail(job, error->message);
 *            else finish(job, reply->data, reply->size);
 *        }
 *
 *        status = grape_submit(db, GRAPE_JSON, text, strlen(text), NULL, 0, done, job, free, NULL,
 *                              &error);
 *
 *    The function may call everything except grape_close() on the same handle. It must return
 *    normally. Its stack has 1 MiB.
 *
 *  - Without one, the program collects the results with grape_poll(). This suits event loops and
 *    languages that cannot be called from foreign threads.
 *
 * If grape_submit() succeeds, exactly one result follows, possibly before the call has returned. If
 * it fails, none does. Requests start in the order in which they were submitted, but several run at
 * the same time and may finish in any order. Unless `submit_threads_max` is set, requests with
 * texts, `optimize` and `erase_deleted` have a queue of their own, with at least 64 threads. */

/** Receives the result of a submitted request.
 *
 *  @param ctx     the pointer passed to grape_submit()
 *  @param status  as returned by grape_request(), or GRAPE_E_CANCELLED
 *  @param reply   the reply, which is released when the function returns. To keep it, copy the
 *                 struct and set the fields of `*reply` to 0
 *  @param error   describes a failure; never NULL */
typedef void (*grape_completion_fn)(void* ctx, grape_status status, grape_buffer* reply,
                                    const grape_error* error);

/** Submits a request.
 *
 *  The message is decoded before the call returns, so invalid requests fail here. Message and
 *  `blobs` may be freed afterwards, but the data of the blobs must stay unchanged until the
 *  request completes.
 *
 *  @param done      the completion function, or NULL to use grape_poll()
 *  @param ctx       passed to `done`, or returned by grape_poll()
 *  @param ctx_free  NULL, or called exactly once with `ctx`: after `done` has returned, or when
 *                   this call fails. Without `done`, grape_poll() returns `ctx` to the program;
 *                   grape_close() calls `ctx_free` for results that were not collected
 *  @param ticket    NULL, or receives a number greater than 0 that identifies the request
 *  @return GRAPE_E_BUSY if too many requests are waiting, or too many results for grape_poll() */
GRAPE_API GRAPE_CHECKED grape_status grape_submit(grape_db* db, uint32_t encoding,
                                                  const void* request, size_t request_bytes,
                                                  const grape_blob* blobs, size_t blob_count,
                                                  grape_completion_fn done, void* ctx,
                                                  void (*ctx_free)(void* ctx), uint64_t* ticket,
                                                  grape_error* error) GRAPE_NOEXCEPT;

/** Cancels a submitted request that is waiting, or a running read, `optimize` or `erase_deleted`.
 *  If this call succeeds, the result of the request is GRAPE_E_CANCELLED.
 *
 *  @return GRAPE_E_NOT_FOUND if the request is finished, or is running and of another kind */
GRAPE_API grape_status grape_cancel(grape_db* db, uint64_t ticket,
                                    grape_error* error) GRAPE_NOEXCEPT;

/** Like grape_cancel(), but also asks a running write to stop. The result of that write tells
 *  whether it was cancelled and has changed nothing, or was too far along.
 *
 *  @return GRAPE_E_NOT_FOUND if the request is finished */
GRAPE_API grape_status grape_interrupt(grape_db* db, uint64_t ticket,
                                       grape_error* error) GRAPE_NOEXCEPT;

/** The result of a request that was submitted without a completion function. `reply` belongs to
 *  the caller: call grape_buffer_release(). */
typedef struct grape_completion {
    uint64_t ticket;
    void* ctx;
    grape_buffer reply;
    grape_error error; /* error.status is the status of the request */
} grape_completion;

/** Collects finished requests that were submitted without a completion function.
 *
 *  @param completions  receives up to `limit` results
 *  @param limit        at least 1
 *  @param timeout_ms   how long to wait for the first result: 0 does not wait, -1 waits without a
 *                      limit
 *  @param count        receives the number of results; 0 after a timeout
 *  @return GRAPE_E_CLOSED if another thread closes the database during the call */
GRAPE_API GRAPE_CHECKED grape_status grape_poll(grape_db* db, grape_completion* completions,
                                                size_t limit, int32_t timeout_ms, size_t* count,
                                                grape_error* error) GRAPE_NOEXCEPT;

/** Gives an event loop a descriptor that is readable while grape_poll() has results. When it is,
 *  call grape_poll() with the timeout 0, until `count` is 0. The descriptor belongs to the handle:
 *  never read or close it, and remove it from the loop before grape_close().
 *
 *  @return GRAPE_E_UNSUPPORTED on Windows and the web; use a completion function there */
GRAPE_API GRAPE_CHECKED grape_status grape_poll_descriptor(grape_db* db, int32_t* descriptor,
                                                           grape_error* error) GRAPE_NOEXCEPT;

/* 11  Backup
 * ---------- */

/** Reports the progress of a backup. Return 0 to continue, any other value to cancel the backup.
 * The function must not close the database. */
typedef int32_t (*grape_backup_fn)(void* ctx, uint64_t points_done, uint64_t points_total);

enum { GRAPE_BACKUP_ONE_FILE = 1 /* write a snapshot file, which grape_open() reads in place */ };

/** Options of grape_backup(). Initialise them with GRAPE_BACKUP_OPTIONS_INIT. */
typedef struct grape_backup_options {
    uint32_t struct_size;     /* sizeof(grape_backup_options) */
    uint32_t flags;           /* 0 or GRAPE_BACKUP_ONE_FILE */
    const char* collection;   /* copy only the collection with this name or alias; NULL: all */
    grape_backup_fn progress; /* called on the thread of grape_backup(); may be NULL */
    void* progress_ctx;       /* passed to `progress` */
    /* Encrypts the copy with this key (see grape_open_options). NULL: the copy is encrypted if the
     * database is, and has the same key. */
    const char* key;
} grape_backup_options;

#define GRAPE_BACKUP_OPTIONS_INIT \
    { (uint32_t)sizeof(grape_backup_options), 0, NULL, NULL, NULL, NULL }

/** Sets all options to their defaults, like grape_open_options_init(). */
GRAPE_API void grape_backup_options_init(grape_backup_options* options,
                                         uint32_t struct_size) GRAPE_NOEXCEPT;

/** Copies an open database to a new directory, which opens like any other database. The copy
 *  contains the state after one commit. Other threads can read and write meanwhile.
 *
 *  @param path     must not exist or be an empty directory; after an error, nothing is left there
 *  @param options  NULL: all collections
 *  @return GRAPE_E_EXISTS if `path` is not empty, GRAPE_E_CANCELLED if `progress` cancelled the
 *          backup, GRAPE_E_CORRUPT if the database is damaged */
GRAPE_API GRAPE_CHECKED grape_status grape_backup(grape_db* db, const char* path,
                                                  const grape_backup_options* options,
                                                  grape_error* error) GRAPE_NOEXCEPT;

/** Copies collections of a backup, a snapshot file or an archive into an open database, a server or
 *  a cluster. Each whole collection appears atomically. docs/backup.md has the details.
 *
 *  @param source        a path for grape_open(), such as "s3://backups/shop?at=-10m"
 *  @param options_json  NULL: all collections, none of which may exist. Otherwise an object with
 * any of "collection", "new_name", "replace", "missing", "filter" and "key"
 *  @param report        may be NULL; receives JSON such as {"collections":["a"],"points":12} */
GRAPE_API GRAPE_CHECKED grape_status grape_restore(grape_db* db, const char* source,
                                                   const char* options_json, grape_buffer* report,
                                                   grape_error* error) GRAPE_NOEXCEPT;

/* 12  Qdrant's REST API
 * --------------------- */

/** Answers one request of Qdrant's REST API, without a server. The official Qdrant clients can use
 *  an embedded database through a transport that calls this function; docs/rest.md has an example.
 *
 *  @param method       in upper case, such as "POST"
 *  @param path         path of the URL with its percent escapes, such as "/collections/words"
 *  @param query        part of the URL after the question mark, or NULL
 *  @param body         JSON, or NULL
 *  @param http_status  receives the HTTP status code, such as 200 or 404
 *  @param reply        receives the body of the response: JSON, or plain text for /metrics and the
 *                      health checks. Release it with grape_buffer_release()
 *  @return GRAPE_OK if there is a response, also for HTTP errors */
GRAPE_API GRAPE_CHECKED grape_status grape_rest(grape_db* db, const char* method, const char* path,
                                                const char* query, const void* body,
                                                size_t body_bytes, int32_t* http_status,
                                                grape_buffer* reply,
                                                grape_error* error) GRAPE_NOEXCEPT;

/* 13  Texts and models
 * --------------------
 * Wherever a request contains a vector, it can contain a text instead, with the name of the model
 * that turns it into a vector:
 *
 *     {"upsert_points": {"collection_name": "notes", "points": [
 *         {"id": 1, "vector": {"text": "The ferry leaves at nine.", "model": "small"}}]}}
 *     {"query_points": {"collection_name": "notes",
 *         "query": {"text": "When does the ship sail?", "model": "small"}}}
 *
 * The program registers a function that computes the vectors. The model `bm25` is built in: it
 * makes sparse vectors for searches by words. docs/embeddings.md explains both. */

/** One text, in UTF-8. It is followed by a zero byte that `size` does not count. */
typedef struct grape_text {
    const char* data;
    size_t size;
} grape_text;

/* grape_texts.role: many models need different prefixes for the two. */
enum {
    GRAPE_TEXT_DOCUMENT = 1, /* to be stored */
    GRAPE_TEXT_QUERY = 2     /* to be searched for */
};

/** The texts that an embedder turns into vectors. They are all different, and come from one
 *  request. The pointers are valid during the call. */
typedef struct grape_texts {
    const grape_text* texts;
    size_t count;             /* at least 1 */
    const char* model;        /* the name of the model */
    const char* options_json; /* `options` of the texts in the request: a JSON object */
    int32_t role;             /* GRAPE_TEXT_DOCUMENT or GRAPE_TEXT_QUERY */
} grape_texts;

/** Receives the vectors from an embedder. */
typedef struct grape_vectors grape_vectors;

/** Returns memory for the vectors of all texts, one after another, with `dim` floats each. An
 *  embedder calls this once, and fills in the numbers before it returns. The memory belongs to the
 *  library. Returns NULL if there is not enough memory, or if `dim` is 0 or greater than 65,536. */
GRAPE_API float* grape_vectors_allocate(grape_vectors* vectors, uint32_t dim) GRAPE_NOEXCEPT;

/** Computes vectors:
 *
 *      static grape_status embed(void* ctx, const grape_texts* texts, grape_vectors* vectors,
 *                                grape_error* error) {
 *          struct model* model = ctx;
 *          float* out = grape_vectors_allocate(vectors, model->dim);
 *          if (out == NULL) return GRAPE_E_NOMEM;
 *          for (size_t i = 0; i < texts->count; i++)
 *              run_model(model, texts->texts[i].data, out + i * model->dim);
 *          return GRAPE_OK;
 *      }
 *
 *  No lock is held during the call, so the function may use the database. It must not call
 *  grape_close() on the same handle, and must return normally. A call that is stopped ends only
 *  when the function returns, so a slow one should ask grape_is_stopped().
 *
 *  @param ctx    the pointer passed to grape_register_embedder()
 *  @param error  write what is wrong into `error->message`, if anything is
 *  @return GRAPE_OK, or the status for the request, such as GRAPE_E_IO. The request then fails and
 *          changes nothing; its message contains the field, the model and `error->message` */
typedef grape_status (*grape_embed_fn)(void* ctx, const grape_texts* texts, grape_vectors* vectors,
                                       grape_error* error);

/** Registers the function that computes the vectors of a model, for requests on this handle.
 *
 *  The first text that is written to a collection fixes the model of that vector. Afterwards, the
 *  collection refuses texts for other models, because their vectors cannot be compared.
 *
 *  @param model     1 to 255 bytes; replaces an embedder that was registered for the same name
 *  @param embed     NULL removes the embedder
 *  @param ctx       passed to `embed`
 *  @param ctx_free  NULL, or called exactly once with `ctx`: when the embedder was replaced or
 *                   removed and no request uses it any more, by grape_close(), or when this call
 *                   fails */
GRAPE_API GRAPE_CHECKED grape_status grape_register_embedder(grape_db* db, const char* model,
                                                             grape_embed_fn embed, void* ctx,
                                                             void (*ctx_free)(void* ctx),
                                                             grape_error* error) GRAPE_NOEXCEPT;

/* 14  Change feed
 * --------------- */

/** Returns the next commits of a collection in order, with the ids of the points that they changed.
 *  It does not wait for new commits. The collection needs the setting `change_feed_commits`;
 *  docs/changes.md explains the feed.
 *
 *  @param from_version  the version of the first commit to return; 0: that of the next commit
 *  @param position      NULL, or `position` of an earlier reply, to continue after it; overrides
 *                       `from_version`
 *  @param limit         maximum number of ids, at most 10,000; 0: 1,000
 *  @param reply         receives the JSON reply of the request get_changes. Release it with
 *                       grape_buffer_release()
 *  @return GRAPE_E_NOT_FOUND also if the feed does not keep the first wanted commit */
GRAPE_API GRAPE_CHECKED grape_status grape_changes(grape_db* db, const char* collection,
                                                   uint64_t from_version, const char* position,
                                                   uint64_t limit, grape_buffer* reply,
                                                   grape_error* error) GRAPE_NOEXCEPT;

/* 15  Health and repair
 * ---------------------
 * docs/reliability.md describes the reports. */

enum {
    GRAPE_HEALTHY = 1,
    GRAPE_HEALTH_WARNING = 2, /* the database works, but needs attention */
    GRAPE_HEALTH_CRITICAL = 3 /* writes fail, or will fail soon */
};

/** Checks the store, background work, memory and the disk. It reads no data and does not wait for
 *  other calls, so it can be called often.
 *
 *  @param level   NULL, or receives the worst level of these checks
 *  @param report  NULL, or receives JSON with a level and a message for each check, and histograms
 *                 of the durations of requests */
GRAPE_API GRAPE_CHECKED grape_status grape_health(grape_db* db, int32_t* level,
                                                  grape_buffer* report,
                                                  grape_error* error) GRAPE_NOEXCEPT;

/** Copies everything that is intact in a damaged database to a new one. The database must not be
 *  open, and is not changed. Points that may be incomplete or outdated go to collections whose
 *  names end with ".suspect". If the log of the latest writes is damaged, the copy has the state
 *  before the damaged write. Damage is not an error of this call; the report lists it.
 *
 *  @param new_path  must not exist. NULL: only list the damage
 *  @param key       NULL, or the key of the database, which also encrypts the new one
 *  @param report    receives JSON with the damaged files and the numbers of copied points */
GRAPE_API GRAPE_CHECKED grape_status grape_salvage(const char* path, const char* new_path,
                                                   const char* key, grape_buffer* report,
                                                   grape_error* error) GRAPE_NOEXCEPT;

enum { GRAPE_ARCHIVE_VERIFY = 1 /* read and check all objects */ };

/** Lists the moments that an archive can restore. To restore one, call grape_restore().
 *  Damage is not an error of this call; the report lists it.
 *
 *  @param key     NULL, or the key of the database; only GRAPE_ARCHIVE_VERIFY needs it
 *  @param report  receives JSON, as docs/archive.md describes it */
GRAPE_API GRAPE_CHECKED grape_status grape_describe_archive(const char* address, const char* key,
                                                            uint64_t flags, grape_buffer* report,
                                                            grape_error* error) GRAPE_NOEXCEPT;

/** Does what grape_restore() does for one collection with "replace". `db` must not be a URL.
 *
 *  @param source    a path for grape_open(), such as "s3://backups/shop?at=-10m"
 *  @param key       NULL, or the key of the source
 *  @param new_name  NULL: the name stays */
GRAPE_API GRAPE_CHECKED grape_status grape_restore_collection(grape_db* db, const char* source,
                                                              const char* key,
                                                              const char* collection,
                                                              const char* new_name,
                                                              grape_error* error) GRAPE_NOEXCEPT;

/** Replaces the key of an encrypted database, which must not be open. It rewrites only one small
 *  file. After GRAPE_E_UNKNOWN_OUTCOME or a crash, one of the two keys opens the database. */
GRAPE_API GRAPE_CHECKED grape_status grape_change_key(const char* path, const char* key,
                                                      const char* new_key,
                                                      grape_error* error) GRAPE_NOEXCEPT;

#ifdef __cplusplus
}
#endif
#endif /* GRAPE_GRAPE_H */
