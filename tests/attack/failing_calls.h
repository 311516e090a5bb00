/* Makes system calls fail. failing_calls.c replaces functions of libc for the program and its
 * libraries. Thread-safe, except for the functions below. */
#pragma once

#ifdef __cplusplus
extern "C" {
#endif

/* Groups of functions that fail together. */
enum call_group {
    CALLS_NONE,
    CALLS_WRITE,  /* write, pwritev, posix_fallocate, ftruncate */
    CALLS_SYNC,   /* fsync, fdatasync, sync_file_range */
    CALLS_OPEN,   /* open, opendir, mkostemp */
    CALLS_NAME,   /* mkdir, rename, link, unlink */
    CALLS_READ,   /* read, pread */
    CALLS_MAP,    /* mmap */
    CALLS_ALLOC,  /* malloc, calloc, realloc, aligned_alloc, posix_memalign */
    CALLS_THREAD, /* pthread_create */
    CALLS_LOCK,   /* fcntl */
    CALLS_STAT,   /* fstat, stat, readdir */
    CALLS_GROUPS
};

/* Makes the call with number `at` of a group fail with `error`, starting to count at 1, and all
 * later ones if `always` is set. If `error` is 0, reads and writes transfer only half of the bytes.
 */
void start_failing(enum call_group group, int error, long at, int always);
/* Ends this. Returns the number of calls of the group. */
long stop_failing(void);

#ifdef __cplusplus
}
#endif
