/* Races whose variables optimised code hides. */
#include <mpi.h>
#include <omp.h>
#include <stdlib.h>

#define APART __attribute__((noinline))

struct block {
    double state[30];
    double** rows;
};
struct block* blocks;
float field[300];

/* Each thread ends with the same bump. */
APART static void keeps_scalars_in_registers(int n) {
    double bump, height;
#pragma omp parallel for
    for (int i = 0; i < n; i++) {
        height = 4;                      /* height */
        bump = (i % 100 == 50) * height; /* bump */
        field[i] += bump;                /* add */
    }
}

APART static void shares_work_array(int n) {
    double work[n][n];
#pragma omp parallel for
    for (int b = 0; b < 3; b++) {
        for (int i = 0; i < n; i++)
            work[i][i] = b + i; /* work */
        for (int i = 0; i < n; i++)
            blocks[b].state[i] = work[n - 1 - i][n - 1 - i]; /* copy */
    }
}

APART static void races_in_workers(void) {
#pragma omp parallel
    if (omp_get_thread_num() != 0)
        blocks[7].rows[70][2] += 1; /* deep */
}

/* A thread reaches into the frame of another one. */
APART static void lends_a_local(void) {
    volatile int* lent;
#pragma omp parallel num_threads(2)
    {
        volatile int own = 0;
        if (omp_get_thread_num() == 1)
            lent = &own;
#pragma omp barrier
        if (omp_get_thread_num() == 1) {
            own = 1; /* own */
        } else {
            field[0] = *lent; /* borrow */
        }
#pragma omp barrier
        own = 2;
    }
}

/* This one is correct. */
APART static double reduces(int n) {
    double sum = 0;
#pragma omp parallel for reduction(+ : sum)
    for (int b = 0; b < n; b++)
        for (int i = 0; i < n; i++)
            sum += blocks[b].state[i];
    return sum;
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    blocks = calloc(10, sizeof *blocks);
    blocks[7].rows = calloc(100, sizeof(double*));
    blocks[7].rows[70] = calloc(4, sizeof(double));
    keeps_scalars_in_registers(300 * argc);
    shares_work_array(20 * argc);
    races_in_workers();
    lends_a_local();
    field[0] = reduces(9 * argc);
    MPI_Finalize();
}
