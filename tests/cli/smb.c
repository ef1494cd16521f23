/* Loaded before the C library: as on an SMB mount, a file that is locked with flock cannot be read through another descriptor. */
#define _GNU_SOURCE
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/file.h>
#include <sys/syscall.h>
#include <unistd.h>

ssize_t read(int file, void *buffer, size_t length) {
    char link[32], path[4096] = {0};
    snprintf(link, sizeof link, "/proc/self/fd/%d", file);
    if (readlink(link, path, sizeof path - 1) > 0 && strstr(path, ".#attestry-lock")) {
        if (flock(file, LOCK_SH | LOCK_NB)) {
            errno = EACCES;
            return -1;
        }
        flock(file, LOCK_UN);
    }
    return syscall(SYS_read, file, buffer, length);
}
