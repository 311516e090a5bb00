/* The definitions of a program take precedence over those of libc, so the library calls these. */
#define _GNU_SOURCE
#undef _FILE_OFFSET_BITS /* otherwise open() and open64() would be the same symbol */
#undef _TIME_BITS        /* needs _FILE_OFFSET_BITS */
#include "tests/attack/failing_calls.h"

#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

static _Atomic(enum call_group) failing;
static atomic_long calls;
static int with_error;
static long from;
static int until_stopped;

void start_failing(enum call_group group, int error, long at, int always) {
    calls = 0;
    with_error = error;
    from = at;
    until_stopped = always;
    failing = group;
}

long stop_failing(void) {
    failing = CALLS_NONE;
    return calls;
}

static int fails(enum call_group group) {
    long number;
    if (failing != group) return 0;
    number = ++calls;
    if (number != from && !(until_stopped && number > from)) return 0;
    errno = with_error;
    return 1;
}

/* Like fails(), but returns 0 if only half of the bytes are to be transferred. */
static int transfer_fails(enum call_group group, size_t* size) {
    if (!fails(group)) return 0;
    if (with_error != 0) return 1;
    *size = (*size + 1) / 2;
    return 0;
}

/* Declares `next`, the function of libc. */
#define NEXT(type, name, ...)                  \
    static type (*next)(__VA_ARGS__);          \
    if (next == NULL) {                        \
        void* symbol = dlsym(RTLD_NEXT, name); \
        *(void**)&next = symbol;               \
    }

ssize_t write(int file, const void* data, size_t size) {
    NEXT(ssize_t, "write", int, const void*, size_t)
    return transfer_fails(CALLS_WRITE, &size) ? -1 : next(file, data, size);
}

ssize_t pwritev64(int file, const struct iovec* parts, int count, off64_t offset) {
    size_t size = parts[0].iov_len;
    NEXT(ssize_t, "pwritev64", int, const struct iovec*, int, off64_t)
    if (transfer_fails(CALLS_WRITE, &size)) return -1;
    if (size != parts[0].iov_len) return pwrite64(file, parts[0].iov_base, size, offset);
    return next(file, parts, count, offset);
}

int posix_fallocate64(int file, off64_t offset, off64_t size) {
    NEXT(int, "posix_fallocate64", int, off64_t, off64_t)
    return fails(CALLS_WRITE) && with_error != 0 ? with_error : next(file, offset, size);
}

int ftruncate64(int file, off64_t size) {
    NEXT(int, "ftruncate64", int, off64_t)
    return fails(CALLS_WRITE) && with_error != 0 ? -1 : next(file, size);
}

int fsync(int file) {
    NEXT(int, "fsync", int)
    return fails(CALLS_SYNC) ? -1 : next(file);
}

int fdatasync(int file) {
    NEXT(int, "fdatasync", int)
    return fails(CALLS_SYNC) ? -1 : next(file);
}

int sync_file_range(int file, off64_t offset, off64_t size, unsigned flags) {
    NEXT(int, "sync_file_range", int, off64_t, off64_t, unsigned)
    return fails(CALLS_SYNC) ? -1 : next(file, offset, size, flags);
}

#define MODE_ARGUMENT(mode, flags)                  \
    mode_t mode = 0;                                \
    if (((flags) & (O_CREAT | __O_TMPFILE)) != 0) { \
        va_list arguments;                          \
        va_start(arguments, flags);                 \
        mode = va_arg(arguments, mode_t);           \
        va_end(arguments);                          \
    }

int open(const char* path, int flags, ...) {
    MODE_ARGUMENT(mode, flags)
    NEXT(int, "open", const char*, int, ...)
    return fails(CALLS_OPEN) ? -1 : next(path, flags, mode);
}

int open64(const char* path, int flags, ...) {
    MODE_ARGUMENT(mode, flags)
    NEXT(int, "open64", const char*, int, ...)
    return fails(CALLS_OPEN) ? -1 : next(path, flags, mode);
}

int openat64(int folder, const char* path, int flags, ...) {
    MODE_ARGUMENT(mode, flags)
    NEXT(int, "openat64", int, const char*, int, ...)
    return fails(CALLS_OPEN) ? -1 : next(folder, path, flags, mode);
}

DIR* fdopendir(int folder) {
    NEXT(DIR*, "fdopendir", int)
    return fails(CALLS_OPEN) ? NULL : next(folder);
}

int mkdirat(int folder, const char* path, mode_t mode) {
    NEXT(int, "mkdirat", int, const char*, mode_t)
    return fails(CALLS_NAME) ? -1 : next(folder, path, mode);
}

int renameat(int old_folder, const char* old_path, int new_folder, const char* new_path) {
    NEXT(int, "renameat", int, const char*, int, const char*)
    return fails(CALLS_NAME) ? -1 : next(old_folder, old_path, new_folder, new_path);
}

int renameat2(int old_folder, const char* old_path, int new_folder, const char* new_path,
              unsigned flags) {
    NEXT(int, "renameat2", int, const char*, int, const char*, unsigned)
    return fails(CALLS_NAME) ? -1 : next(old_folder, old_path, new_folder, new_path, flags);
}

int linkat(int old_folder, const char* old_path, int new_folder, const char* new_path, int flags) {
    NEXT(int, "linkat", int, const char*, int, const char*, int)
    return fails(CALLS_NAME) ? -1 : next(old_folder, old_path, new_folder, new_path, flags);
}

int unlinkat(int folder, const char* path, int flags) {
    NEXT(int, "unlinkat", int, const char*, int)
    return fails(CALLS_NAME) ? -1 : next(folder, path, flags);
}

ssize_t read(int file, void* data, size_t size) {
    NEXT(ssize_t, "read", int, void*, size_t)
    return transfer_fails(CALLS_READ, &size) ? -1 : next(file, data, size);
}

ssize_t pread(int file, void* data, size_t size, off_t offset) {
    NEXT(ssize_t, "pread", int, void*, size_t, off_t)
    return transfer_fails(CALLS_READ, &size) ? -1 : next(file, data, size, offset);
}

ssize_t pread64(int file, void* data, size_t size, off64_t offset) {
    NEXT(ssize_t, "pread64", int, void*, size_t, off64_t)
    return transfer_fails(CALLS_READ, &size) ? -1 : next(file, data, size, offset);
}

void* mmap(void* address, size_t size, int protection, int flags, int file, off_t offset) {
    NEXT(void*, "mmap", void*, size_t, int, int, int, off_t)
    return fails(CALLS_MAP) ? MAP_FAILED : next(address, size, protection, flags, file, offset);
}

void* mmap64(void* address, size_t size, int protection, int flags, int file, off64_t offset) {
    NEXT(void*, "mmap64", void*, size_t, int, int, int, off64_t)
    return fails(CALLS_MAP) ? MAP_FAILED : next(address, size, protection, flags, file, offset);
}

int pthread_create(pthread_t* thread, const pthread_attr_t* attributes, void* (*run)(void*),
                   void* argument) {
    NEXT(int, "pthread_create", pthread_t*, const pthread_attr_t*, void* (*)(void*), void*)
    return fails(CALLS_THREAD) ? with_error : next(thread, attributes, run, argument);
}

int fcntl64(int file, int command, ...) {
    void* argument;
    va_list arguments;
    NEXT(int, "fcntl64", int, int, ...)
    va_start(arguments, command);
    argument = va_arg(arguments, void*);
    va_end(arguments);
    return fails(CALLS_LOCK) ? -1 : next(file, command, argument);
}

int fstat64(int file, struct stat64* attributes) {
    NEXT(int, "fstat64", int, struct stat64*)
    return fails(CALLS_STAT) ? -1 : next(file, attributes);
}

int fstatat64(int folder, const char* path, struct stat64* attributes, int flags) {
    NEXT(int, "fstatat64", int, const char*, struct stat64*, int)
    return fails(CALLS_STAT) ? -1 : next(folder, path, attributes, flags);
}

struct dirent64* readdir64(DIR* directory) {
    NEXT(struct dirent64*, "readdir64", DIR*)
    return fails(CALLS_STAT) ? NULL : next(directory);
}

/* dlsym() allocates memory, so these call glibc directly. */
void* __libc_malloc(size_t size);
void* __libc_calloc(size_t count, size_t size);
void* __libc_realloc(void* old, size_t size);
void* __libc_memalign(size_t alignment, size_t size);

void* malloc(size_t size) {
    return fails(CALLS_ALLOC) ? NULL : __libc_malloc(size);
}

void* calloc(size_t count, size_t size) {
    return fails(CALLS_ALLOC) ? NULL : __libc_calloc(count, size);
}

void* realloc(void* old, size_t size) {
    return fails(CALLS_ALLOC) ? NULL : __libc_realloc(old, size);
}

void* aligned_alloc(size_t alignment, size_t size) {
    return fails(CALLS_ALLOC) ? NULL : __libc_memalign(alignment, size);
}

int posix_memalign(void** out, size_t alignment, size_t size) {
    if (fails(CALLS_ALLOC)) return ENOMEM;
    *out = __libc_memalign(alignment, size);
    return *out == NULL ? ENOMEM : 0;
}
