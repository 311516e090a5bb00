/* Makes the n-th system call of a workload fail, for many n, and checks the database afterwards.
 *
 * For each n, a new process runs the workload on a copy of the same database, and another process
 * opens that copy without faults. Acknowledged requests must be complete, refused ones must have
 * had no effect, and requests with an unknown outcome must be complete or absent. Searches during
 * the workload must give correct answers or errors.
 *
 *     faults                                     some faults of each kind
 *     faults GROUP ERROR once|always [FACTOR]    n = 1, FACTOR + 1, ... until the workload succeeds
 *
 * GROUP is write, sync, open, name, read, map, alloc, thread, lock or stat; failing_calls.h lists
 * their functions. ERROR is a number of errno, or 0 for reads and writes of half of the bytes. With
 * the group `signal`, no call fails, but a signal interrupts them every ERROR microseconds. */
#define _GNU_SOURCE
#include <errno.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/attack/failing_calls.h"
#include "tests/attack/workload.h"
#include "tests/capi/support.h"

static const char* const group_names[CALLS_GROUPS] = {
    "signal", "write", "sync", "open", "name", "read", "map", "alloc", "thread", "lock", "stat"};

/* What the child processes report. */
static struct shared {
    struct outcome outcome;
    long calls;
} * shared;

static char base_path[300], path[300];

/* Returns the status of the process as waitpid() does, or -1 if it did not end in time. */
static int run_in_child(void (*body)(void), int seconds) {
    int state = 0;
    const pid_t child = fork();
    if (child == 0) {
        body();
        _exit(0);
    }
    for (int i = 0; i < seconds * 1000; i++) {
        if (waitpid(child, &state, WNOHANG) == child) return state;
        usleep(1000);
    }
    kill(child, SIGKILL);
    waitpid(child, &state, 0);
    return -1;
}

static struct fault {
    enum call_group group;
    int error, always;
    long at;
} fault;

static void ignore(int number) {
    (void)number;
}

static void run_workload_with_fault(void) {
    if (fault.group == CALLS_NONE) {
        const struct sigaction action = {.sa_handler = ignore}; /* does not restart calls */
        const struct itimerval interval = {{0, fault.error}, {0, fault.error}};
        sigaction(SIGALRM, &action, NULL);
        setitimer(ITIMER_REAL, &interval, NULL);
    } else {
        start_failing(fault.group, fault.error, fault.at, fault.always);
    }
    run_workload(path, &shared->outcome);
    shared->calls = stop_failing();
}

static void check_copy(void) {
    check_database(path, &shared->outcome);
}

static void create(void) {
    if (!create_base(base_path)) _exit(2);
}

static void report(int workload_end, int check_end) {
    printf("FAILED %s %d %s, n = %ld: the workload ended with %d, the check with %d; %s\n",
           group_names[fault.group], fault.error, fault.always ? "always" : "once", fault.at,
           workload_end, check_end, shared->outcome.problem);
    for (int step = 0; step < STEPS; step++) {
        const grape_error* result = &shared->outcome.results[step];
        if (!shared->outcome.reached[step] || result->status != GRAPE_OK ||
            contradicts(&shared->outcome, step)) {
            printf(
                "    step %d: %s %s; effect %d\n", step,
                shared->outcome.reached[step] ? grape_status_name(result->status) : "not reached",
                result->message, (int)shared->outcome.effects[step]);
        }
    }
    fflush(stdout);
}

static int passed, failed;
static int errors; /* requests that returned an error */

/* Runs the workload with one fault. Returns whether all checks passed. */
static int run_once(void) {
    char command[1000];
    int workload_end, check_end, found;
    snprintf(command, sizeof(command), "rm -rf '%s'; cp -r '%s' '%s'", path, base_path, path);
    if (system(command) != 0) exit(2);
    memset(shared, 0, sizeof(*shared));
    workload_end = run_in_child(run_workload_with_fault, 30);
    check_end = run_in_child(check_copy, 30);
    found = workload_end != 0 || check_end != 0 || !shared->outcome.checked ||
            shared->outcome.problem[0] != 0;
    for (int step = 0; step < STEPS; step++) {
        found |= contradicts(&shared->outcome, step);
        errors += shared->outcome.results[step].status != GRAPE_OK;
        /* Signals must not make a request fail. */
        found |= fault.group == CALLS_NONE && shared->outcome.results[step].status != GRAPE_OK;
    }
    if (found) report(workload_end, check_end);
    return !found;
}

static void run_fault(enum call_group group, int error, int always, double factor) {
    const int before = passed + failed;
    fault.group = group;
    fault.error = error;
    fault.always = always;
    fault.at = 1;
    errors = 0;
    for (;; fault.at = (long)((double)fault.at * factor) + 1) {
        if (run_once()) {
            passed++;
        } else {
            failed++;
        }
        if (group == CALLS_NONE || (shared->calls != 0 && shared->calls < fault.at)) break;
    }
    printf("%s %d %s: %d runs, up to n = %ld; %d requests returned an error\n", group_names[group],
           error, always ? "always" : "once", passed + failed - before, fault.at, errors);
    fflush(stdout);
}

static void run_some(void) {
    run_fault(CALLS_WRITE, ENOSPC, 1, 8);
    run_fault(CALLS_WRITE, 0, 0, 8);
    run_fault(CALLS_SYNC, EIO, 0, 4);
    run_fault(CALLS_OPEN, EMFILE, 0, 4);
    run_fault(CALLS_NAME, EIO, 0, 4);
    run_fault(CALLS_READ, EIO, 0, 8);
    run_fault(CALLS_MAP, ENOMEM, 0, 4);
    run_fault(CALLS_NONE, 500, 0, 1);
}

int main(int count, char** arguments) {
    const char* folder = make_folder();
    snprintf(base_path, sizeof(base_path), "%s/base", folder);
    snprintf(path, sizeof(path), "%s/copy", folder);
    shared = mmap(NULL, sizeof(*shared), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    if (run_in_child(create, 30) != 0) return 2;
    if (count == 1) run_some();
    for (int group = 0; count > 3 && group < CALLS_GROUPS; group++) {
        if (strcmp(arguments[1], group_names[group]) == 0) {
            run_fault((enum call_group)group, atoi(arguments[2]), !strcmp(arguments[3], "always"),
                      count > 4 ? atof(arguments[4]) : 1);
        }
    }
    remove_folder(folder);
    printf("%d passed, %d failed, 0 skipped\n", passed, failed);
    return failed != 0 || passed == 0;
}
