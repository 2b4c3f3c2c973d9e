// hot_arrays STEPS [MODE]: each step rewrites one array and only reads another. The modes:
// small: forbids huge pages. idle: has a sleeping thread. forks: a thread keeps forking.
// pages, small-pages: reports what has happened to its pages. slow: each sweep takes its time.
#define _GNU_SOURCE
#include <fcntl.h>
#include <mpi.h>
#include <pthread.h>
#include <stdatomic.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

#ifndef MEGABYTES
#define MEGABYTES 48
#endif
enum { BYTES = MEGABYTES << 20, N = BYTES / sizeof(double), PAGES = BYTES / 4096 };
double *hot, *constant, *sparse;
int step;
static atomic_int done, forks, bad_forks;
static uint64_t before[PAGES], after[PAGES];

static double* guarded(void) {
    char* area = mmap(0, BYTES + (4 << 20), PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    area += (2 << 20) - (uintptr_t)area % (2 << 20);
    mprotect(area, BYTES, PROT_READ | PROT_WRITE);
    return (double*)area;
}

static void read_pages(const void* array, uint64_t* entries) {
    const long file = syscall(SYS_openat, AT_FDCWD, "/proc/self/pagemap", O_RDONLY);
    syscall(SYS_pread64, file, entries, sizeof before, (uintptr_t)array / 4096 * 8);
    syscall(SYS_close, file);
}

static int percent_with_bit(const void* array, int bit) {
    int count = 0;
    read_pages(array, after);
    for (int i = 0; i < PAGES; ++i)
        count += after[i] >> bit & 1;
    return 100 * count / PAGES;
}

static void print_mapping(void) {
    FILE* file = fopen("/proc/self/smaps", "r");
    char text[512];
    for (int inside = 0; fgets(text, sizeof text, file);) {
        unsigned long begin, end;
        if (sscanf(text, "%lx-%lx", &begin, &end) == 2)
            inside = begin == (uintptr_t)hot;
        if (inside && (!strncmp(text, "Size:", 5) || !strncmp(text, "VmFlags:", 8)))
            printf("same: %s", text);
    }
    fclose(file);
}

static long faults(void) {
    struct rusage usage;
    syscall(SYS_getrusage, RUSAGE_THREAD, &usage);
    return usage.ru_minflt;
}

static void* rest(void* unused) {
    pause();
    return unused;
}

static void* keep_forking(void* unused) {
    while (!done) {
        const long child = syscall(SYS_fork);
        if (child == 0) {
            int bad = 0;
            for (int i = 1; i < N; i += 512)
                bad |= hot[i] < i || constant[i] != 2;
            syscall(SYS_exit_group, bad);
        }
        int status = 1;
        waitpid(child, &status, 0);
        bad_forks += status != 0;
        ++forks;
        usleep(20000);
    }
    return unused;
}

__attribute__((noinline)) static void sweep(void) {
#pragma omp parallel for
    for (int i = 0; i < N; ++i)
        hot[i] = hot[i] + constant[i]; /* SWEEP */
}

// It computes for a while in each block of 2 MiB, so that another process can keep up with it.
static void sweep_slowly(void) {
    enum { PER_BLOCK = (2 << 20) / sizeof(double), DELAY_ROUNDS = 3000000 };
    volatile double delay = 0; // some cores forward a stored integer at once
    for (int i = 0; i < N; ++i) {
        hot[i] = hot[i] + constant[i];
        if (i % PER_BLOCK == PER_BLOCK / 4 * 3)
            for (int round = 0; round < DELAY_ROUNDS; ++round)
                delay += 1;
    }
}

int main(int argc, char** argv) {
    const char* mode = argc > 2 ? argv[2] : "";
    const int steps = atoi(argv[1]), reports = strstr(mode, "pages") != 0;
    int provided;
    pthread_t other;
    if (strstr(mode, "small"))
        prctl(PR_SET_THP_DISABLE, 1, 0, 0, 0);
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    hot = guarded(), constant = guarded(), sparse = guarded();
    madvise(sparse, BYTES, MADV_NOHUGEPAGE);
    for (int i = 0; i < N; ++i)
        hot[i] = i, constant[i] = 2;
    if (!strcmp(mode, "idle") || !strcmp(mode, "forks"))
        pthread_create(&other, 0, mode[0] == 'i' ? rest : keep_forking, 0);
    long last_faults = 0;
    for (step = 0; step < steps; ++step) {
        if (reports)
            read_pages(hot, before);
        MPI_Barrier(MPI_COMM_WORLD);
        last_faults = reports ? faults() : 0;
        if (!strcmp(mode, "slow"))
            sweep_slowly();
        else
            sweep();
        last_faults = reports ? faults() - last_faults : 0;
        for (int i = 0; i < N; i += 512 * 16)
            sparse[i] = step;
    }
    if (reports) {
        int moved = 0; // only root sees the numbers of the frames
        read_pages(hot, after);
        for (int i = 0; i < PAGES; ++i)
            moved += before[i] << 9 != after[i] << 9;
        printf("percent: moved %d, faults %ld, ", 100 * moved / PAGES, 100 * last_faults / PAGES);
        printf("unshared constants %d\n", percent_with_bit(constant, 56));
        printf("same: %d%% of the sparse array, child %d\n", percent_with_bit(sparse, 63),
               waitpid(-1, 0, WNOHANG | __WALL));
        print_mapping();
    }
    if (!strcmp(mode, "forks")) {
        done = 1;
        pthread_join(other, 0);
        printf("same: %d bad forks of %s\n", bad_forks, forks > 0 ? "some" : "none");
    }
    int wrong = 0;
    for (int i = 0; i < N; ++i)
        wrong += hot[i] != i + 2.0 * steps;
    printf("same: %d wrong\n", wrong);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* LATE */
    return 0;
}
