#include "bridge.h"

/* The functions in callbacks.go. */
void grapeGoFree(uintptr_t handle);
void grapeGoLog(uintptr_t handle, int32_t level, char* text);
int32_t grapeGoProgress(uintptr_t handle, uint64_t done, uint64_t total);
grape_status grapeGoEmbed(uintptr_t handle, grape_texts* texts, grape_vectors* vectors,
                          grape_error* failure);

static void free_handle(void* ctx) {
    grapeGoFree((uintptr_t)ctx);
}

static void log_message(void* ctx, int32_t level, const char* message) {
    grapeGoLog((uintptr_t)ctx, level, (char*)message);
}

grape_status grape_go_open(const char* path, const grape_open_options* options, uintptr_t logger,
                           grape_db** out, grape_error* error) {
    grape_open_options copy = *options; /* a handle in Go's memory would look like a bad pointer */
    if (logger != 0) {
        copy.log = log_message;
        copy.log_ctx = (void*)logger;
        copy.log_ctx_free = free_handle;
    }
    return grape_open(path, &copy, out, error);
}

/* A goroutine stays on its thread only during one call of C. */
grape_status grape_go_request(grape_db* db, uint32_t encoding, const void* request,
                              size_t request_bytes, const grape_blob* blobs, size_t blob_count,
                              grape_stop* stop, grape_buffer* reply, grape_error* error) {
    grape_stop* const outer = grape_set_stop(stop);
    const grape_status status =
        grape_request(db, encoding, request, request_bytes, blobs, blob_count, reply, error);
    grape_set_stop(outer);
    return status;
}

grape_status grape_go_rest(grape_db* db, const char* method, const char* path, const char* query,
                           const void* body, size_t body_bytes, grape_stop* stop,
                           int32_t* http_status, grape_buffer* reply, grape_error* error) {
    grape_stop* const outer = grape_set_stop(stop);
    const grape_status status =
        grape_rest(db, method, path, query, body, body_bytes, http_status, reply, error);
    grape_set_stop(outer);
    return status;
}

static int32_t report_progress(void* ctx, uint64_t points_done, uint64_t points_total) {
    return grapeGoProgress((uintptr_t)ctx, points_done, points_total);
}

grape_status grape_go_restore(grape_db* db, const char* source, const char* options,
                              grape_stop* stop, grape_buffer* report, grape_error* error) {
    grape_stop* const outer = grape_set_stop(stop);
    const grape_status status = grape_restore(db, source, options, report, error);
    grape_set_stop(outer);
    return status;
}

grape_status grape_go_backup(grape_db* db, const char* path, const char* collection,
                             const char* key, uintptr_t progress, grape_error* error) {
    grape_backup_options options = GRAPE_BACKUP_OPTIONS_INIT;
    options.collection = collection;
    options.key = key;
    options.progress = report_progress;
    options.progress_ctx = (void*)progress;
    return grape_backup(db, path, &options, error);
}

static grape_status embed(void* ctx, const grape_texts* texts, grape_vectors* vectors,
                          grape_error* error) {
    return grapeGoEmbed((uintptr_t)ctx, (grape_texts*)texts, vectors, error);
}

grape_status grape_go_register_embedder(grape_db* db, const char* model, uintptr_t embedder,
                                        grape_error* error) {
    if (embedder == 0) return grape_register_embedder(db, model, NULL, NULL, NULL, error);
    return grape_register_embedder(db, model, embed, (void*)embedder, free_handle, error);
}
