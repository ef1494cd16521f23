/* Loaded before the C library: while the file that DISK_FULL_WHILE names exists, writing to a regular file fails as on a
 * full disk. If that file has text, only paths that contain the text are affected. The standard streams are spared. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

static int is_full(int descriptor) {
    struct stat file;
    char link[64], path[4096] = {0}, only[256] = {0};
    if (descriptor <= 2 || fstat(descriptor, &file) || !S_ISREG(file.st_mode)) return 0;
    FILE *mark = fopen(getenv("DISK_FULL_WHILE"), "r");
    if (!mark) return 0;
    size_t length = fread(only, 1, sizeof only - 1, mark);
    fclose(mark);
    snprintf(link, sizeof link, "/proc/self/fd/%d", descriptor);
    if (length && (readlink(link, path, sizeof path - 1) < 0 || !strstr(path, only))) return 0;
    errno = ENOSPC;
    return 1;
}

ssize_t write(int descriptor, const void *bytes, size_t count) {
    return is_full(descriptor) ? -1 : syscall(SYS_write, descriptor, bytes, count);
}

ssize_t pwrite(int descriptor, const void *bytes, size_t count, off_t offset) {
    return is_full(descriptor) ? -1 : syscall(SYS_pwrite64, descriptor, bytes, count, offset);
}

ssize_t pwrite64(int descriptor, const void *bytes, size_t count, off64_t offset) {
    return pwrite(descriptor, bytes, count, offset);
}
