/* Loaded before the C library: for whoever is started with it, the clock is CLOCK_AHEAD_S seconds ahead.
 * With CLOCK_AHEAD_WHILE, it is so only while that file exists. */
#define _GNU_SOURCE
#include <stdlib.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

int clock_gettime(clockid_t clock, struct timespec *now) {
    const char *ahead = getenv("CLOCK_AHEAD_S");
    const char *marker = getenv("CLOCK_AHEAD_WHILE");
    int failed = (int)syscall(SYS_clock_gettime, clock, now);
    if (!failed && clock == CLOCK_REALTIME && ahead && (!marker || !access(marker, F_OK))) {
        now->tv_sec += atol(ahead);
    }
    return failed;
}
