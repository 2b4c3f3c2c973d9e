/* A preloaded library that shows Stopline's agents another host. These variables choose how:
     ODD_CLOCK    the time of day of rank 1's agent is so many seconds ahead
     ODD_MEMINFO  this file stands for /proc/meminfo
     ODD_OPENS    this file gets a line for each file of a history that is missing, or is opened to append */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const char* settingOfAgent(const char* name) {
    return strstr(program_invocation_short_name, "stopline-agent") != NULL ? getenv(name) : NULL;
}

int clock_gettime(clockid_t clock, struct timespec* time) {
    static int (*next)(clockid_t, struct timespec*);
    if (next == NULL) {
        next = dlsym(RTLD_NEXT, "clock_gettime");
    }
    const int result = next(clock, time);
    const char* const seconds = settingOfAgent("ODD_CLOCK");
    const char* const rank = getenv("OMPI_COMM_WORLD_RANK");
    if (clock == CLOCK_REALTIME && seconds != NULL && rank != NULL && strcmp(rank, "1") == 0) {
        time->tv_sec += atol(seconds);
    }
    return result;
}

int open(const char* path, int flags, ...) {
    int (*const next)(const char*, int, ...) = dlsym(RTLD_NEXT, "open");
    va_list rest;
    va_start(rest, flags);
    const int mode = va_arg(rest, int);
    va_end(rest);
    const char* const meminfo = settingOfAgent("ODD_MEMINFO");
    const int file = next(meminfo != NULL && strcmp(path, "/proc/meminfo") == 0 ? meminfo : path, flags, mode);
    const int error = errno;
    const char* const opens = settingOfAgent("ODD_OPENS");
    if (opens != NULL && strstr(path, ".history/") != NULL && (file < 0 || (flags & O_APPEND) != 0)) {
        const int list = next(opens, O_WRONLY | O_CREAT | O_APPEND, 0600);
        dprintf(list, "%s %s\n", file < 0 ? "missing" : "appended", strrchr(path, '.'));
        close(list);
    }
    errno = error;
    return file;
}
