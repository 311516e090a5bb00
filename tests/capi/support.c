#define _XOPEN_SOURCE 700
#define _DARWIN_C_SOURCE /* for mkdtemp() */
#include "support.h"

#ifdef _WIN32
#include <wchar.h>
#include <windows.h>
#else
#include <ftw.h>
#include <unistd.h>
#endif
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int passed;
static int failed;
static int running_failed;
static const char* running;

void run_case(const char* name, void (*body)(void)) {
    running = name;
    running_failed = 0;
    body();
    if (running_failed) {
        failed++;
        printf("FAILED %s\n", name);
    } else {
        passed++;
    }
    fflush(stdout);
}

int finish_cases(void) {
    printf("%d passed, %d failed, 0 skipped\n", passed, failed);
    return failed != 0 || passed == 0;
}

int case_has_failed(void) {
    return running_failed;
}

int check_holds(int holds, const char* what, const char* file, int line) {
    if (holds) return 1;
    running_failed = 1;
    printf("%s:%d: %s: not true: %s\n", file, line, running, what);
    fflush(stdout);
    return 0;
}

#ifdef _WIN32
enum { kPathMax = 1024 };

const char* make_folder(void) {
    static char path[201];
    static unsigned number;
    wchar_t base[MAX_PATH + 2], wide[kPathMax];
    const DWORD size = GetTempPathW(MAX_PATH + 2, base);
    while (size != 0 && size <= MAX_PATH) {
        swprintf(wide, kPathMax, L"%lsgrape-capi-%lu-%u", base, GetCurrentProcessId(), ++number);
        if (WideCharToMultiByte(CP_UTF8, 0, wide, -1, path, sizeof(path), NULL, NULL) == 0) break;
        if (CreateDirectoryW(wide, NULL)) return path;
        if (GetLastError() != ERROR_ALREADY_EXISTS) break;
    }
    fprintf(stderr, "cannot create a temporary folder: error %lu\n", GetLastError());
    exit(2);
}

static void remove_entry(const wchar_t* path) {
    wchar_t inner[kPathMax];
    WIN32_FIND_DATAW entry;
    if (DeleteFileW(path) || RemoveDirectoryW(path)) return; /* so no link is followed */
    if (wcslen(path) + MAX_PATH + 2 > kPathMax) return;
    swprintf(inner, kPathMax, L"%ls\\*", path);
    const HANDLE search = FindFirstFileW(inner, &entry);
    if (search == INVALID_HANDLE_VALUE) return;
    do {
        if (wcscmp(entry.cFileName, L".") == 0 || wcscmp(entry.cFileName, L"..") == 0) continue;
        swprintf(inner, kPathMax, L"%ls\\%ls", path, entry.cFileName);
        remove_entry(inner);
    } while (FindNextFileW(search, &entry));
    FindClose(search);
    RemoveDirectoryW(path);
}

void remove_folder(const char* path) {
    wchar_t wide[kPathMax];
    if (MultiByteToWideChar(CP_UTF8, 0, path, -1, wide, kPathMax) != 0) remove_entry(wide);
}
#else
const char* make_folder(void) {
    static char path[256];
    const char* base = getenv("TMPDIR");
    if (base == NULL || strlen(base) > 200) base = "/tmp";
    snprintf(path, sizeof(path), "%s/grape-capi-XXXXXX", base);
    if (mkdtemp(path) == NULL) {
        perror("mkdtemp");
        exit(2);
    }
    return path;
}

static int remove_entry(const char* path, const struct stat* info, int kind, struct FTW* at) {
    (void)info;
    (void)kind;
    (void)at;
    return remove(path);
}

void remove_folder(const char* path) {
    nftw(path, remove_entry, 8, FTW_DEPTH | FTW_PHYS);
}
#endif
