/* A time step whose stages the compiler inlines. Single steps through smooth() would take hours. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>

#define INLINE static inline __attribute__((always_inline))

static volatile long rounds = 5000000, calls;

INLINE long smooth(long seed) {
    __asm__ volatile("nop"); calls += 1; /* COUNT */ // Without the nop, GCC moves the statement before its marker.
    for (long i = 0; i < rounds; ++i) {
        seed = (seed * 3 + i) % 1000;
    }
    return seed;
}

INLINE void exchange(long* cell) {
    MPI_Allreduce(MPI_IN_PLACE, cell, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
    MPI_Barrier(MPI_COMM_WORLD); /* MEET */
    *cell = smooth(*cell);
}

INLINE void advance(long* cells) {
    MPI_Barrier(MPI_COMM_WORLD); /* BEGIN */
    cells[0] = smooth(cells[1]); /* FIRST */
    exchange(cells);             /* EXCHANGE */
    cells[1] = smooth(cells[0]); /* SECOND */
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
}

__attribute__((noinline)) void descend(int depth) {
    if (depth > 0) {
        descend(depth - 1); /* LEFT */
        descend(depth - 1); /* RIGHT */
    }
    smooth(depth);
}

static volatile long released, spins;

INLINE void meet(void) {
    released = 1;
#pragma omp barrier
}

static void share(void) {
#pragma omp parallel num_threads(2)
    if (omp_get_thread_num() == 0) {
        meet();      /* WAIT */
        puts("met"); /* MET */
    } else {
        while (spins < 10000000) {
            spins += released;
        }
        meet();
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    long cells[2] = {argc, 2};
    advance(cells);
    rounds = 1; /* AFTER */
    descend(8);
    share();
    printf("%ld calls\n", calls);
    MPI_Finalize();
}
