/*
 * A preloaded library that shifts the wall clock of a process. The file that $LIVE_CLOCK names
 * holds the shift in seconds as one native 64-bit integer, which may change at any time.
 *
 * libfaketime rereads its file on every call if jumps must be seen at once, and a broker reads the
 * clock too often for that. Monotonic clocks and file times are not shifted.
 */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <pthread.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/time.h>
#include <time.h>
#include <unistd.h>

/* A deadline after this second is on the wall clock, because no host has run for 31 years. */
#define WALL_CLOCK_SECONDS 1000000000

static const volatile int64_t *shift;
static int (*real_clock_gettime)(clockid_t, struct timespec *);
static int (*real_timedwait)(pthread_cond_t *, pthread_mutex_t *, const struct timespec *);

/* The constructor of another library can read the clock first, so each function calls this too. */
__attribute__((constructor)) static void initialize(void) {
    if (shift) {
        return;
    }
    real_clock_gettime = dlsym(RTLD_NEXT, "clock_gettime");
    /* On x86-64, dlsym can return an obsolete version with another layout of the condition. */
    real_timedwait = dlvsym(RTLD_NEXT, "pthread_cond_timedwait", "GLIBC_2.3.2");
    if (!real_timedwait) {
        real_timedwait = dlsym(RTLD_NEXT, "pthread_cond_timedwait");
    }
    const char *path = getenv("LIVE_CLOCK");
    int file = path ? open(path, O_RDONLY) : -1;
    void *mapped = mmap(NULL, sizeof *shift, PROT_READ, MAP_SHARED, file, 0);
    if (mapped == MAP_FAILED) {
        perror("cannot map $LIVE_CLOCK");
        _exit(1);
    }
    close(file);
    shift = mapped;
}

int clock_gettime(clockid_t clock, struct timespec *now) {
    initialize();
    int status = real_clock_gettime(clock, now);
    if (status == 0 && (clock == CLOCK_REALTIME || clock == CLOCK_REALTIME_COARSE)) {
        now->tv_sec += *shift;
    }
    return status;
}

int gettimeofday(struct timeval *restrict now, void *restrict zone) {
    (void) zone;
    struct timespec exact;
    int status = clock_gettime(CLOCK_REALTIME, &exact);
    now->tv_sec = exact.tv_sec;
    now->tv_usec = exact.tv_nsec / 1000;
    return status;
}

time_t time(time_t *result) {
    struct timespec now;
    time_t seconds = clock_gettime(CLOCK_REALTIME, &now) == 0 ? now.tv_sec : -1;
    if (result) {
        *result = seconds;
    }
    return seconds;
}

/* The kernel would find a shifted deadline long past, and the waiting thread would spin. */
int pthread_cond_timedwait(pthread_cond_t *restrict condition, pthread_mutex_t *restrict mutex,
                           const struct timespec *restrict deadline) {
    initialize();
    struct timespec real = *deadline;
    if (real.tv_sec > WALL_CLOCK_SECONDS) {
        real.tv_sec -= *shift;
    }
    return real_timedwait(condition, mutex, &real);
}
