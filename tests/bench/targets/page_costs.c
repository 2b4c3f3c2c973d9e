// The processor time in which a fork gets its own copy of 128 MiB, without Stopline. It prints medians and
// ranges in milliseconds. Build it with cc -O2.
#define _GNU_SOURCE
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

enum { BYTES = 128 << 20, BLOCK = 2 << 20, PAGE = 4096, ROUNDS = 7, POPULATE_WRITE = 23, COLLAPSE = 25 };
static char* field;

static void need(int holds) {
    if (!holds) {
        perror("page_costs");
        _exit(1);
    }
}

static double now(void) {
    struct timespec time;
    clock_gettime(CLOCK_THREAD_CPUTIME_ID, &time);
    return time.tv_sec * 1e3 + time.tv_nsec / 1e6;
}

static void by_faults(void) {
    for (char* page = field; page < field + BYTES; page += PAGE)
        *page = 1;
}

static void into_small_pages(void) {
    need(madvise(field, BYTES, POPULATE_WRITE) == 0);
}

static void into_huge_pages(void) {
    for (char* block = field; block < field + BYTES; block += BLOCK) {
        *block = 1;
        need(madvise(block, BLOCK, COLLAPSE) == 0 || madvise(block, BLOCK, POPULATE_WRITE) == 0);
    }
}

static int ascending(const void* one, const void* other) {
    return (*(const double*)one > *(const double*)other) - (*(const double*)one < *(const double*)other);
}

// If the copies are kept, each needs memory that a virtual machine may have given back to its host.
static void measure(const char* name, void (*copy)(void), int keeps) {
    double times[ROUNDS];
    pid_t children[ROUNDS];
    sleep(keeps ? 5 : 0);
    for (int i = 0; i < ROUNDS; ++i) {
        int ends[2];
        need(pipe(ends) == 0 && (children[i] = fork()) >= 0);
        if (children[i] == 0) {
            const double begin = now();
            copy();
            const double time = now() - begin;
            need(write(ends[1], &time, sizeof time) > 0);
            sleep(keeps ? 60 : 0);
            _exit(0);
        }
        close(ends[1]);
        need(read(ends[0], &times[i], sizeof *times) > 0 && (keeps || wait(0) > 0));
        close(ends[0]);
    }
    for (int i = 0; i < ROUNDS && keeps; ++i)
        need(kill(children[i], SIGKILL) == 0 && wait(0) > 0);
    qsort(times, ROUNDS, sizeof *times, ascending);
    printf("%-18s %-14s %4.0f (%.0f to %.0f)\n", name, keeps ? "new memory" : "reused memory", times[ROUNDS / 2],
           times[0], times[ROUNDS - 1]);
}

int main(void) {
    field = mmap(0, BYTES + BLOCK, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    need(field != MAP_FAILED);
    field += -(uintptr_t)field % BLOCK;
    by_faults();
    for (int keeps = 0; keeps < 2; ++keeps) {
        measure("page faults", by_faults, keeps);
        measure("bulk, small pages", into_small_pages, keeps);
        measure("bulk, huge pages", into_huge_pages, keeps);
    }
}
