/* Each step leaves a hash of the order in which the OpenMP threads got work and locks. */
#include "chance.h"

#include <mpi.h>
#include <omp.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>

enum { STEPS = 12, ITEMS = 40 };
unsigned long history[STEPS], hash;
int owner[ITEMS];

/* Takes a time that no replay repeats. */
static void dawdle(void) {
    for (volatile unsigned turn = 0; turn < 20000; turn++) {
    }
    if (chance() % 3 == 0) {
        sched_yield();
    }
}

static void mix(unsigned long value) {
    hash = hash * 1000003 + value;
}

static void share_work(MPI_Comm comm, omp_lock_t* lock, omp_nest_lock_t* nest) {
    const int me = omp_get_thread_num();
    unsigned long own = 0;
    int rank = -1, first = -1;
    if (getentropy(&own, sizeof own) != 0) {
        abort();
    }
    MPI_Comm_rank(comm, &rank);
#pragma omp for schedule(dynamic) nowait
    for (int i = 0; i < ITEMS; i++) {
        dawdle();
        owner[i] = me + 1; /* OWNER */
#pragma omp critical
        mix(i * 8 + me);
    }
#pragma omp for schedule(guided)
    for (unsigned long long i = 0; i < ITEMS; i++) {
        dawdle();
        own = own * 31 + i + (unsigned long)(omp_get_wtime() * 1e9);
    }
#pragma omp single copyprivate(first)
    first = me;
    dawdle();
#pragma omp single
    mix(me + first);
#pragma omp sections
    {
#pragma omp section
        own += 3, dawdle();
#pragma omp section
        own *= 5, dawdle();
    }
#pragma omp for schedule(dynamic) ordered
    for (int i = 0; i < 8; i++) {
        dawdle();
#pragma omp ordered
        mix(me);
    }
    while (!omp_test_lock(lock)) {
        own++;
        dawdle();
    }
    mix(own + rank);
    dawdle();
    omp_unset_lock(lock);
#pragma omp barrier
    omp_set_nest_lock(nest);
    mix(me + omp_test_nest_lock(nest));
    omp_unset_nest_lock(nest);
    omp_unset_nest_lock(nest);
}

int main(int argc, char** argv) {
    int level;
    MPI_Comm comm;
    omp_lock_t lock;
    omp_nest_lock_t nest;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_dup(MPI_COMM_WORLD, &comm);
    omp_init_lock(&lock);
    omp_init_nest_lock(&nest);
    for (int step = 0; step < STEPS; step++) {
#pragma omp parallel num_threads(3)
        share_work(comm, &lock, &nest);
        history[step] = hash;
        MPI_Allreduce(MPI_IN_PLACE, &hash, 1, MPI_UNSIGNED_LONG, MPI_BXOR, comm);
    }
    printf("hash %lu\n", hash); /* LATE */
    MPI_Finalize();
}
