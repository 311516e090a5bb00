/* A library for LD_PRELOAD. It counts the calls that change files, and prints a line for each. The
 * call with the number KILL_AT kills the process, and the one with the number FAIL_AT fails. If NOW
 * is set, the wall clock shows that second. */
#include <dlfcn.h>
#include <errno.h>
#include <signal.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

static int is_chosen(const char* variable, long number) {
    const char* value = getenv(variable);
    return value != NULL && strtol(value, NULL, 10) == number;
}

static int fails(const char* name) {
    static atomic_long calls;
    const long number = calls++;
    (void)fprintf(stderr, "call: %s\n", name);
    if (is_chosen("KILL_AT", number)) (void)raise(SIGKILL);
    if (!is_chosen("FAIL_AT", number)) return 0;
    errno = ENOSPC;
    return 1;
}

int clock_gettime(clockid_t clock_id, struct timespec* tp) {
    __typeof__(clock_gettime)* next = NULL;
    *(void**)&next = dlsym(RTLD_NEXT, "clock_gettime");
    const int result = next(clock_id, tp);
    const char* now = getenv("NOW");
    if (now != NULL && clock_id == CLOCK_REALTIME) tp->tv_sec = strtol(now, NULL, 10);
    return result;
}

#define FORWARD(name, ...)                    \
    __typeof__(name)* next = NULL;            \
    *(void**)&next = dlsym(RTLD_NEXT, #name); \
    return fails(#name) ? -1 : next(__VA_ARGS__)

ssize_t pwritev64(int fd, const struct iovec* iovec, int count, off64_t offset) {
    FORWARD(pwritev64, fd, iovec, count, offset);
}

int fsync(int fd) {
    FORWARD(fsync, fd);
}

int fdatasync(int fildes) {
    FORWARD(fdatasync, fildes);
}

int mkdirat(int fd, const char* path, mode_t mode) {
    FORWARD(mkdirat, fd, path, mode);
}

int unlinkat(int fd, const char* name, int flag) {
    FORWARD(unlinkat, fd, name, flag);
}

int renameat(int oldfd, const char* old, int newfd, const char* new) {
    FORWARD(renameat, oldfd, old, newfd, new);
}
