#include "fix.h"

#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { N = 100 };
double cell[2][N], total, halo[N];
int found, status, chain[N], partial[64], width = N;
char letters[8];

static void forgets_private(void) {
    double work[N];
#pragma omp parallel for num_threads(2) FIX(private(work)) /* smooth */
    for (int b = 0; b < 2; b++) {
        for (int i = 0; i < width; i++)
            work[i] = cell[b][i] + b; /* fill */
        for (int i = 0; i < width; i++)
            cell[b][i] = 2 * work[i]; /* use */
    }
}

static void forgets_reduction(const double* values) {
#pragma omp parallel for FIX(reduction(+ : total))
    for (int i = 0; i < N; i++)
        total += values[i]; /* sum */
}

static void shifts(double* row) {
#pragma omp parallel for num_threads(2) FIX(if (0))
    for (int i = 0; i < N; i++)
        row[i] = row[i + 1] + 1; /* shift */
}

static void sends_too_early(void) {
#pragma omp parallel num_threads(2)
    {
#pragma omp for NOWAIT
        for (int i = 0; i < N; i++)
            halo[i] = i; /* pack */
#pragma omp master
        MPI_Allreduce(halo, cell[0], N, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* send */
    }
}

static void stores_equal_values(void) {
#pragma omp parallel FIX(reduction(| : found))
    found = 1; /* equal */
}

static void shares_between_sections(void) {
#pragma omp parallel sections FIX(reduction(+ : status))
    {
        status = width; /* first */
#pragma omp section
        chain[0] = status; /* second */
    }
}

/* The rest is correct in both forms. */

static void synchronises(void) {
    omp_lock_t lock;
    omp_init_lock(&lock);
    int locked = 0, counted = 0, tickets = 0, ready = 0, message = 0, low = N, high = 0;
    double sum = 0, bins[8] = {0};
#pragma omp parallel
    {
        int own;
        letters[omp_get_thread_num()] = 'x';
#pragma omp single copyprivate(own)
        own = 3;
#pragma omp for reduction(min : low) reduction(max : high) reduction(+ : bins)
        for (int i = 0; i < N; i++) {
            low = i < low ? i : low;
            high = i > high ? i : high;
            bins[i % 8] += own;
#pragma omp atomic
            sum += i;
        }
        omp_set_lock(&lock);
        locked += low + high;
        omp_unset_lock(&lock);
#pragma omp critical(counting)
        counted++;
#pragma omp atomic capture
        own = tickets++;
        if (own == 0) {
            message = 5;
#pragma omp atomic write seq_cst
            ready = 1;
        }
        for (own = 0; !own;) {
#pragma omp atomic read seq_cst
            own = ready;
        }
#pragma omp for ordered schedule(dynamic)
        for (int i = 1; i < N; i++) {
#pragma omp ordered
            chain[i] = chain[i - 1] + message;
        }
#pragma omp for ordered(1) schedule(static, 25)
        for (int i = 1; i < N; i++) {
#pragma omp ordered depend(sink : i - 1)
            chain[i] += chain[i - 1];
#pragma omp ordered depend(source)
        }
    }
    printf("%d %d %g\n", locked, counted, sum);
}

static void owns_memory(void) {
#pragma omp parallel
    {
        int* mine = &partial[omp_get_thread_num()];
#pragma omp for schedule(dynamic)
        for (int i = 0; i < N; i++)
            *mine += chain[i];
    }
#pragma omp parallel
    {
        char* scratch = malloc(width);
#pragma omp for schedule(dynamic)
        for (int i = 0; i < N; i++) {
            memset(scratch, i, width);
            chain[i] = scratch[i]; /* NOLINT(bugprone-signed-char-misuse) */
        }
        free(scratch);
    }
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    double* row = calloc(N + 1, sizeof *row);
    forgets_private();
    forgets_reduction(row);
    shifts(row);
    sends_too_early();
    stores_equal_values();
    shares_between_sections();
    synchronises();
    owns_memory();
    MPI_Finalize();
    free(row);
}
