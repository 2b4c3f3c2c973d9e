// Sums of four threads. All terms are 1, apart from those that main() names.
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <omp.h>
#include <stdlib.h>
#include <unistd.h>

enum { THREADS = 4, SHARE = 300000, COUNT = THREADS * SHARE };
double values[COUNT];
double parts[THREADS], reduced, relayed;
static volatile int turn;

#ifdef SQUARES // only these are worth vectorising
#define TERM(value) ((value) * (value))
#else
#define TERM(value) (value)
#endif

__attribute__((noinline)) static double partOf(const double* terms) {
    double total = 0;
    for (int i = 0; i < SHARE; ++i) {
        total += TERM(terms[i]);
    }
    return total;
}

static void* replace(void* sum) {
    while (turn != 1) {
    }
    *(volatile double*)sum = 0.5;
    turn = 2;
    return NULL;
}

// Another thread replaces the sum in the middle, while this one spins without leaving its loop.
__attribute__((noinline)) static void relay(volatile double* sum) {
    pthread_t other;
    pthread_create(&other, NULL, replace, (void*)sum);
    for (int i = 0; i < 2 * SHARE; ++i) {
        if (i == SHARE) {
            turn = 1;
            while (turn != 2) {
            }
        }
        *sum += values[i];
    }
    pthread_join(other, NULL);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < COUNT; ++i) {
        values[i] = argc > 0;
    }
    values[1234] = 900;
    values[SHARE + 56] = 70;
    values[2 * SHARE + 7890] = 4096;
    MPI_Barrier(MPI_COMM_WORLD);
#pragma omp parallel for num_threads(THREADS) schedule(static)
    for (int part = 0; part < THREADS; ++part) {
        parts[part] = partOf(&values[part * SHARE]);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    const int late = argc > 1 ? atoi(argv[1]) : -1; // this thread probably adds its part last
    double sum = 0;
#pragma omp parallel num_threads(THREADS) reduction(+ : sum)
    {
        if (omp_get_thread_num() == late) {
            usleep(200000);
        }
#pragma omp for schedule(static) nowait
        for (int i = 0; i < COUNT; ++i) {
            sum += values[i];
        }
    }
    reduced = sum;
    MPI_Barrier(MPI_COMM_WORLD);
    relay(&relayed);
    MPI_Barrier(MPI_COMM_WORLD);
    printf("%g %g %g\n", parts[0], reduced, relayed); /* LAST */
    MPI_Finalize();
    return 0;
}
