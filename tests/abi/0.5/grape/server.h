/* server.h: runs Grape's server, or a node of a cluster, inside your program. The functions are in
 * a library of their own; the program grape-server uses the same ones.
 *
 *     const char* settings[] = {"storage.storage_path=my.grape", "service.http_port=0", NULL};
 *     grape_server_options options = GRAPE_SERVER_OPTIONS_INIT;
 *     grape_server* server = NULL;
 *     options.settings = settings;
 *
 *     if (grape_server_create(&options, &server) < 0 || grape_server_start(server) < 0)
 *         printf("%s\n", grape_server_error(server));
 *     else
 *         printf("listening at %s\n", grape_server_url(server));
 *     ...
 *     grape_server_free(server);
 *
 * Compile it with: cc host.c $(pkg-config --cflags --libs grape_server)
 *
 * One thread at a time may use a server; a program can have several. The library writes nothing to
 * stdout or stderr and installs no signal handlers. Unlike libgrape, a node of a cluster ends the
 * process if memory runs out in the middle of a step of its protocol.
 */
#ifndef GRAPE_SERVER_H
#define GRAPE_SERVER_H

#include "grape.h"

#ifdef __cplusplus
extern "C" {
#endif

typedef struct grape_server grape_server;

/* Flags of grape_server_options. */
enum {
    /* The process does nothing but serve. The server then raises its limit of open files, and a
     * node sets the handlers of C++ for failed allocations. */
    GRAPE_SERVER_OWNS_PROCESS = 1,
    /* The server will not be started, so it needs no directory. grape_server_create() passes the
     * warnings about its settings to `log`, without a time and a level in the text. */
    GRAPE_SERVER_ONLY_SETTINGS = 2
};

/** Is called if a node cannot go on, for example after its log could not be written. The node has
 *  then left the cluster's work and refuses requests: free it, and start a new one in the same
 *  directory. The function runs on a thread of the server, which it must not use. */
typedef void (*grape_server_failure_fn)(void* ctx, const char* message);

/** `grape-server --print-config` lists the settings. Those in `settings` override the environment,
 *  which overrides the file. The library copies all texts. */
typedef struct grape_server_options {
    uint32_t struct_size;           /* sizeof(grape_server_options) */
    uint32_t flags;                 /* GRAPE_SERVER_..., combined with | */
    const char* const* settings;    /* NULL, or texts like "KEY=VALUE", followed by NULL */
    const char* const* environment; /* NULL, or variables in the same form, such as `environ` */
    const char* config_path;        /* NULL, or a file in YAML */
    grape_log_fn log;               /* NULL, or gets each line of the log, without a line break */
    /* NULL, or is asked while a new node waits for the others in grape_server_start(). */
    grape_stop_fn is_stopping;
    grape_server_failure_fn on_failure; /* may be NULL */
    void* ctx;                          /* passed to these functions until grape_server_free() */
} grape_server_options;

#define GRAPE_SERVER_OPTIONS_INIT \
    { (uint32_t)sizeof(grape_server_options), 0, NULL, NULL, NULL, NULL, NULL, NULL, NULL }

/** Reads and checks the settings. `*out` also gets a server after an error, for
 *  grape_server_error(), so always free it. It is NULL only if there is no memory. */
GRAPE_API GRAPE_CHECKED grape_status grape_server_create(const grape_server_options* options,
                                                         grape_server** out) GRAPE_NOEXCEPT;

/** Returns why the last call with this server failed, or "". The text is valid until the next
 *  call. */
GRAPE_API const char* grape_server_error(const grape_server* server) GRAPE_NOEXCEPT;

/** Returns the settings as YAML with explanations, and without secrets. */
GRAPE_API const char* grape_server_settings(const grape_server* server) GRAPE_NOEXCEPT;

/** Opens the database and returns when the server accepts requests. A new node first waits for the
 *  other founders, or for the cluster that it joins. */
GRAPE_API GRAPE_CHECKED grape_status grape_server_start(grape_server* server) GRAPE_NOEXCEPT;

/** Returns the URL of a running server for grape_open() and for REST, with the port that it has
 *  got, such as "http://127.0.0.1:6333". Otherwise returns "". */
GRAPE_API const char* grape_server_url(const grape_server* server) GRAPE_NOEXCEPT;

/** Reads the keys in the file of the settings, and the certificates, again. After an error, the
 *  old ones stay in use. */
GRAPE_API grape_status grape_server_reload(grape_server* server) GRAPE_NOEXCEPT;

/** Finishes the accepted requests, and closes the ports and the database. A node first hands its
 *  leaderships over. Afterwards the server can be started again. */
GRAPE_API grape_status grape_server_stop(grape_server* server) GRAPE_NOEXCEPT;

/** Stops the server if it runs, and frees it. `server` may be NULL. */
GRAPE_API void grape_server_free(grape_server* server) GRAPE_NOEXCEPT;

#ifdef __cplusplus
}
#endif
#endif /* GRAPE_SERVER_H */
