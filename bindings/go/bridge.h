/* Functions that connect the callbacks of grape.h with those of Go. A handle is a
 * runtime/cgo.Handle. */
#ifndef GRAPE_GO_BRIDGE_H
#define GRAPE_GO_BRIDGE_H

#include <stdlib.h>

#include "grape.h"

grape_status grape_go_open(const char* path, const grape_open_options* options, uintptr_t logger,
                           grape_db** out, grape_error* error);
grape_status grape_go_request(grape_db* db, uint32_t encoding, const void* request,
                              size_t request_bytes, const grape_blob* blobs, size_t blob_count,
                              grape_stop* stop, grape_buffer* reply, grape_error* error);
grape_status grape_go_rest(grape_db* db, const char* method, const char* path, const char* query,
                           const void* body, size_t body_bytes, grape_stop* stop,
                           int32_t* http_status, grape_buffer* reply, grape_error* error);
grape_status grape_go_backup(grape_db* db, const char* path, const char* collection,
                             const char* key, uintptr_t progress, grape_error* error);
grape_status grape_go_restore(grape_db* db, const char* source, const char* options,
                              grape_stop* stop, grape_buffer* report, grape_error* error);
grape_status grape_go_register_embedder(grape_db* db, const char* model, uintptr_t embedder,
                                        grape_error* error);

#endif
