/* Usage: unrepeatable KIND [buffered]. Each kind but "steady" has values that no replay repeats. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

volatile double x = 0.3;
volatile long ghost_sum;
volatile int step;

/* The data log does not have a clock that is read without libc's functions. */
static unsigned long long cycles(void) {
    struct timespec time;
    syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
    return (unsigned long long)time.tv_sec * 1000000000 + (unsigned long long)time.tv_nsec;
}

/* The rounding depends on the order of the threads. */
static void sum_by_threads(void) {
    double own = 0, all = 0;
#pragma omp parallel for num_threads(4) reduction(+ : own)
    for (int i = 0; i < 400; i++) {
        own += sin(x * i);
    }
    MPI_Allreduce(&own, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    x = 0.3 + 0.1 * sin(all);
}

/* Cycle counts set the size of the next message. */
static void balance_by_cycles(void) {
    static double cells[64];
    long load = (long)cycles(), worst = 0;
    MPI_Allreduce(&load, &worst, 1, MPI_LONG, MPI_MAX, MPI_COMM_WORLD);
    MPI_Bcast(cells, (int)(1 + worst % 61), MPI_DOUBLE, 0, MPI_COMM_WORLD);
    x = (double)(worst % 1000003);
}

/* The root decides by cycle counts how many calls all ranks make. */
static void decide_by_cycles(void) {
    long rounds = (long)(cycles() / 64 % 3);
    MPI_Bcast(&rounds, 1, MPI_LONG, 0, MPI_COMM_WORLD);
    for (long i = 0; i < rounds; i++) {
        MPI_Barrier(MPI_COMM_WORLD);
    }
    x += (double)rounds;
}

/* A replay makes other calls. */
static void tag_by_cycles(void) {
    MPI_Send(NULL, 0, MPI_INT, MPI_PROC_NULL, (int)(cycles() % 30011), MPI_COMM_WORLD);
}

/* The ghost cells hold what MPI has left on the stack. */
__attribute__((noinline)) static long sum_with_unset_ghosts(void) {
    volatile long cells[64];
    long sum = 0;
    __asm__ volatile("" : : "r"(cells) : "memory");
    for (int i = 8; i < 56; i++) {
        cells[i] = 1;
    }
    for (int i = 0; i < 64; i++) {
        sum += cells[i];
    }
    return sum;
}

int main(int argc, char** argv) {
    static char buffer[1 << 16];
    const char* kind = argv[1];
    MPI_Init(&argc, &argv);
    if (argc > 2) {
        setvbuf(stdout, buffer, _IOFBF, sizeof buffer);
    }
    for (step = 0; step < 40; step++) {
        if (strcmp(kind, "sum") == 0) {
            sum_by_threads();
        } else if (strcmp(kind, "cycles") == 0) {
            balance_by_cycles();
        } else if (strcmp(kind, "decides") == 0) {
            decide_by_cycles();
        } else if (strcmp(kind, "tags") == 0) {
            tag_by_cycles();
        } else if (strcmp(kind, "steady") == 0) {
            printf("step %d", step);
            MPI_Barrier(MPI_COMM_WORLD);
            printf(" at %.9f\n", MPI_Wtime());
            fprintf(stderr, "\r%d done\n", step);
        }
    }
    const int has_ghosts = strcmp(kind, "ghost") == 0;
    MPI_Barrier(MPI_COMM_WORLD);
    if (has_ghosts) {
        ghost_sum = sum_with_unset_ghosts();
        printf("sum = %ld\n", ghost_sum);
    } else if (strcmp(kind, "stdout") == 0 || strcmp(kind, "stderr") == 0) {
        fprintf(strcmp(kind, "stdout") == 0 ? stdout : stderr, "cycle %llu\n", cycles()); /* CYCLE */
    }
    MPI_Barrier(MPI_COMM_WORLD); /* PRINTED */
    MPI_Finalize();              /* LATE */
    return strcmp(kind, "fails") == 0 ? 3 : 0;
}
