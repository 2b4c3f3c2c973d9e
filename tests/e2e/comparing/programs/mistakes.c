// A small solver, of which parting_test.py makes faulty versions.
#include <mpi.h>
#include <stdio.h>
#define KEPT __attribute__((noinline))
enum { N = 300 };
static int rank, order[N], edge, tag;
static double u[N + 2], flux[N + 2], limit, peaks[3];

KEPT static void choose(int scale) {
    edge = 2 * scale;
    tag = 4 + scale;
    limit = 0.75 * scale;
}

KEPT static void permute(int shift) {
    for (int i = 0; i < N; i++)
        order[i] = 1 + (7 * i + shift) % N;
}

KEPT static void start(void) {
    for (int i = 1; i <= N; i++)
        u[i] = 0.003 * i + 0.05 * rank;
}

KEPT static void clip(void) {
    for (int i = 1; i <= N; i++) {
        if (u[i] > limit)
            flux[i] = 0.5 * u[i];
    }
}

KEPT static void gather(double step) {
#pragma omp parallel for
    for (int i = 0; i < N; i++) {
        flux[order[i]] += step * u[i + 1];
    }
}

KEPT static void damp(void) {
    for (int i = 1; i < N; i++)
        flux[i] *= 0.9;
}

KEPT static double largest(int count) {
    double most = 0;
    for (int i = 1; i <= count; i++)
        most = flux[i] > most ? flux[i] : most;
    return most;
}

int main(int argc, char **argv) {
    double received[8] = {0}, total = 0, sum = 0, most[3];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    choose(argc);
    permute(argc);
    start();
    MPI_Sendrecv(&u[1], edge, MPI_DOUBLE, 1 - rank, tag, received, 8, MPI_DOUBLE, 1 - rank, MPI_ANY_TAG,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    u[N] += received[1];
    clip();
    gather(0.125 * argc);
    damp();
    peaks[1] = rank == 0 ? largest(N / 2) : 9;
    MPI_Allreduce(peaks, most, 3, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
    for (int i = 1; i <= N; i++)
        sum += flux[i];
    MPI_Allreduce(&sum, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (rank == 0)
        printf("total %.12g\n", total);
    MPI_Finalize();
    return 0;
}
