/* series STEPS [WORK]: each rank doubles a number in every step, and rank 1 makes a token that goes round. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

struct Cell {
    int id;
    float weight;
    double history[3];
    struct Cell* next;
};

static unsigned counter = 4294967290U;
static long grid[4][5];

__attribute__((noinline)) double scaled(double value) {
    return 10 * value;
}

__attribute__((noinline)) static void keep(double value, int step) {
    __asm__ volatile("" : : "x"(value), "r"(step) : "memory"); /* KEEP */
}

static inline void inlined(int step, int copy) {
    keep(copy, step); /* INLINED */
}

int main(int argc, char** argv) {
    int rank, size, token = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const int steps = atoi(argv[1]);
    const long work = argc > 2 ? atol(argv[2]) : 0;
    struct Cell* cell = calloc(2, sizeof *cell);
    __asm__ volatile("" : : "r"(cell)); /* keeps the stores to it */
    double energy = rank + 1;
    for (int step = 0; step < steps; ++step) {
        energy = step < 100 ? 2 * energy : 1;
        cell->id = -step;
        cell->weight = 0.1F * (float)step;
        cell->history[step % 3] = energy;
        cell->next = step % 2 == 0 ? NULL : cell;
        grid[step % 4][2] = 100 * step;
        counter += 2;
        for (volatile long i = 0; i < work; ++i) {
        }
        /* NO CODE */
        keep(energy, step); /* STEP */
        inlined(step, 1);
        inlined(step, 2);
        inlined(step, 3); __asm__ volatile(""); /* The next line's code must not move into the copies. */
        if (step % 100 == 99 || steps < 100) {
            MPI_Barrier(MPI_COMM_WORLD);
        }
    }
    if (rank != 1 && size > 1) {
        MPI_Recv(&token, 1, MPI_INT, (rank + size - 1) % size, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    keep(rank, ++token); /* TOKEN */
    if (rank != 0 && size > 1) {
        MPI_Send(&token, 1, MPI_INT, (rank + 1) % size, 0, MPI_COMM_WORLD);
    }
    printf("%g %u %ld\n", scaled(energy), counter, grid[0][2]);
    MPI_Finalize();
    return 0; /* END */
}
