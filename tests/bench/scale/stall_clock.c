/* Preloaded into stopline by window_stalls.py. It writes each long turn of the event loop to the file
 * STOPLINE_STALLS, as its processor time and its end on CLOCK_MONOTONIC. A turn ends when the main thread
 * polls. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <poll.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

static FILE* stalls;
static double turn_start;

/* The launcher must not write to the file too. */
__attribute__((constructor)) static void open_file(void) {
    const char* path = getenv("STOPLINE_STALLS");
    stalls = path != NULL ? fopen(path, "we") : NULL;
    unsetenv("STOPLINE_STALLS");
    unsetenv("LD_PRELOAD");
}

static double seconds(clockid_t clock) {
    struct timespec now;
    clock_gettime(clock, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

static void end_turn(void) {
    if (stalls == NULL || gettid() != getpid()) {
        return;
    }
    const double now = seconds(CLOCK_THREAD_CPUTIME_ID);
    if (now - turn_start > 0.02) {
        fprintf(stalls, "%.3f %.3f\n", now - turn_start, seconds(CLOCK_MONOTONIC));
        fflush(stalls);
    }
    turn_start = now;
}

int poll(struct pollfd* descriptors, nfds_t count, int timeout) {
    end_turn();
    return (__extension__(__typeof__(&poll)) dlsym(RTLD_NEXT, "poll"))(descriptors, count, timeout);
}

int ppoll(struct pollfd* descriptors, nfds_t count, const struct timespec* timeout, const sigset_t* mask) {
    end_turn();
    return (__extension__(__typeof__(&ppoll)) dlsym(RTLD_NEXT, "ppoll"))(descriptors, count, timeout, mask);
}
