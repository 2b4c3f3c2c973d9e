// An edit that only changes rounding reaches a message before the fault does.
#include <mpi.h>
#include <stdio.h>

static void weights(double* w, int n) {
    for (int i = 0; i < n; i++)
        w[i] = (1.0 / (i + 3)) * 7.0;
}

static void relax(double* w, int n) {
    for (int i = 0; i < n; i++)
        w[i] = w[i] - 0.25;
}

int main(int argc, char** argv) {
    double w[16];
    MPI_Init(&argc, &argv);
    weights(w, 16);
    for (int step = 0; step < 3; step++) {
        MPI_Bcast(w, 16, MPI_DOUBLE, 0, MPI_COMM_WORLD);
        relax(w, 16);
    }
    printf("%g\n", w[0]);
    MPI_Finalize();
}
