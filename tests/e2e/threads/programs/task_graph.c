/* Tasks of all kinds, whose threads and order go into `history`. One parallel region spans all steps, so each
   checkpoint has waiting and running tasks. With an argument, the tasks also exchange messages. */
#include "chance.h"

#include <mpi.h>
#include <omp.h>
#include <stdio.h>

enum { STEPS = 16, CELLS = 24 };
unsigned long history[STEPS], hash, ofThread[8];
int owner[CELLS], cells[CELLS], rank;

static void note(int what) {
    for (unsigned rest = chance() % 4; rest > 0; rest--) {
        syscall(SYS_sched_yield);
    }
    ofThread[omp_get_thread_num()] = ofThread[omp_get_thread_num()] * 31 + what;
}

static int leaves(int depth) {
    int left = 1, right = 0;
    note(depth);
    if (depth > 0) {
#pragma omp task shared(left)
        left = leaves(depth - 1);
#pragma omp task shared(right) untied
        right = leaves(depth - 1);
#pragma omp taskwait
    }
    return left + right;
}

static void update(int i, int step) {
    const int me = omp_get_thread_num();
    note(i);
    cells[i] += cells[i / 2] % 7 + 1; /* CELL */
    owner[i] = 100 * step + me;
#pragma omp critical
    hash = hash * 31 + i + (unsigned long)(omp_get_wtime() * 1e6);
}

static void exchange(int tag) {
    int out = omp_get_thread_num(), in = 0;
    MPI_Sendrecv(&out, 1, MPI_INT, 1 - rank, tag, &in, 1, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    note(in);
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
#pragma omp parallel num_threads(3)
#pragma omp master
    for (int step = 0; step < STEPS; step++) {
#pragma omp taskgroup
        {
            for (int i = 0; i < CELLS; i++) {
#pragma omp task depend(in : cells[i / 2]) depend(inout : cells[i])
                update(i, step);
            }
            for (int tag = 0; tag < 2 && argc > 1; tag++) {
#pragma omp task
                exchange(tag);
            }
#pragma omp task
            leaves(3);
            MPI_Barrier(MPI_COMM_WORLD);
        }
#pragma omp taskloop grainsize(2)
        for (int i = 0; i < CELLS; i++) {
            note(i);
        }
        history[step] = hash = hash + ofThread[0] + 3 * ofThread[1] + 5 * ofThread[2];
    }
    printf("hash %lu\n", hash); /* LATE */
    return MPI_Finalize();
}
