/* Usage: alone_sends WHAT. Each rank sends something that a rank which runs alone does not get from its log. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static long variable(const char* name) {
    const char* text = getenv(name);
    return text != NULL ? atol(text) : -1;
}

static long sum_of(long value) {
    long sum;
    MPI_Allreduce(&value, &sum, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
    return sum;
}

/* The unused part of the record holds what MPI has left on the stack. */
static int share_record(int rank) {
    struct {
        int length;
        char text[2000];
    } record;
    record.length = sprintf(record.text, "rank %d", rank);
    MPI_Bcast(&record, sizeof record, MPI_BYTE, 1, MPI_COMM_WORLD);
    return record.length;
}

/* As a garbage collector does, it reads its own clock at times that a replay does not repeat. */
static long timed_work(long collections) {
    long ticks = 0;
    for (int i = 0; i < 3; ++i) {
        if (i < collections) {
            clock();
        }
        struct timespec now;
        clock_gettime(CLOCK_MONOTONIC, &now);
        ticks += now.tv_nsec;
    }
    return ticks;
}

int main(int argc, char** argv) {
    int rank;
    long result = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (strcmp(argv[1], "address") == 0) {
        result = sum_of((long)malloc(8)) + sum_of((long)&variable);
    } else if (strcmp(argv[1], "launcher") == 0) {
        result = 100 * variable("OPTION") + 10 * variable("OMPI_COMM_WORLD_LOCAL_SIZE") + variable("OMPI_COMM_WORLD_RANK");
        sum_of(result);
    } else if (strcmp(argv[1], "clock") == 0) {
        result = sum_of(timed_work(variable("COLLECTIONS")));
    } else {
        for (int i = 0; i < 3; ++i) {
            MPI_Barrier(MPI_COMM_WORLD);
            result += share_record(rank);
        }
        sum_of(variable("OPTION")); /* LATE */
    }
    printf("rank %d sum %ld\n", rank, result);
    return MPI_Finalize();
}
