/* Smooths a ring of cells. The argument selects a fault, or something that the two builds do differently. */
#include <limits.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#ifdef __OPTIMIZE__
enum { OPTIMISED = 1 };
#else
enum { OPTIMISED = 0 };
#endif
enum { CELLS = 8, STEPS = 6 };

void relax(double* cells, int count, double ghost);

static const char* mode = "";
static int claimed[STEPS][64];
int steps_done;

static int is(const char* name) {
    return strcmp(mode, name) == 0;
}

/* The job has two copies of this call, each with a constant answer. The debug build has one. */
static inline int size_of(MPI_Comm comm) {
    int size;
    MPI_Comm_size(comm, &size);
    return size;
}

static double exchange(double* edge, int count, int peer) {
    double ghost[2];
    MPI_Request request;
    MPI_Irecv(ghost, 2, MPI_DOUBLE, peer, 0, MPI_COMM_WORLD, &request);
    MPI_Send(edge, count, MPI_DOUBLE, peer, 0, MPI_COMM_WORLD); /* SEND */
    /* Open MPI's null request has another address in each build. */
    for (int done; request != MPI_REQUEST_NULL;) {
        MPI_Test(&request, &done, MPI_STATUS_IGNORE);
    }
    return ghost[0];
}

/* The result depends on the order of the threads. */
static double share_work(int step) {
    int next = 0;
#pragma omp parallel for schedule(dynamic) num_threads(3)
    for (int i = 0; i < 64; i++) {
#pragma omp critical
        claimed[step][next++] = i;
    }
    double sum = 0;
#pragma omp parallel for schedule(static) num_threads(3) reduction(+ : sum)
    for (int i = 0; i < 64; i++) {
        sum += i * claimed[step][i + (is("worker") && step == 3)]; /* WORKER */
    }
    return sum;
}

int main(int argc, char** argv) {
    int rank;
    double cells[CELLS];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    mode = argc > 1 ? argv[1] : mode;
    for (int i = 0; i < CELLS; i++) {
        cells[i] = 1 + rank;
    }
    for (int step = 0; step < STEPS; step++) {
        const int sizes = 10 * size_of(MPI_COMM_WORLD) + size_of(MPI_COMM_SELF);
        const int odd = rank == 1 && step == 3;
        double edge[2] = {cells[0], sizes}; /* EDGE */
        edge[1] += is("threads") || is("worker") ? share_work(step) : 0;
        edge[1] += is("rounding") && OPTIMISED ? 0x1p-48 : 0;
        edge[1] += is("jump") && OPTIMISED && odd ? 100 : 0;
        const double ghost = exchange(edge, is("count") && OPTIMISED && odd ? 1 : 2, 1 - rank);
        relax(cells, CELLS + (is("overrun") && odd), ghost); /* RELAX */
        if (is("overflow") && odd) {
            printf("%d\n", INT_MAX - 2 + steps_done); /* OVERFLOW */
        }
        if (is("crash") && odd) {
            printf("%c\n", *argv[argc]); /* CRASH */
        }
        for (int i = 0; is("large") && i < 4; i++) {
            static char block[1 << 20];
            MPI_Bcast(block, sizeof block, MPI_CHAR, i % 2, MPI_COMM_WORLD);
        }
        FILE* file = fopen(rank == 0 ? "steps.txt" : "/dev/null", "a");
        fprintf(file, "%d\n", steps_done++);
        fclose(file);
        MPI_Barrier(MPI_COMM_WORLD); /* BARRIER */
    }
    MPI_Finalize();
    return 0;
}
