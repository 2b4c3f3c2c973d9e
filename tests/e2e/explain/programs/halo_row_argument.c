// The caller passes a wrong index to a correct packing routine.
#include <mpi.h>
#include <stdio.h>

double u[14], v[14];
int n;

static void pack(int cell, double* buffer) {
    *buffer = u[cell]; /* NOLINT(clang-analyzer-security.ArrayBound) */
}

int main(int argc, char** argv) {
    int rank, size;
    double buffer;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    n = 12 / size;
    for (int i = 1; i <= n; i++)
        u[i] = (rank * n + i) * (rank * n + i);
    for (int step = 0; step < 3; step++) {
        int last = n - 1; // fault: should be n
        pack(last, &buffer);
        MPI_Sendrecv(&buffer, 1, MPI_DOUBLE, rank + 1 < size ? rank + 1 : MPI_PROC_NULL, 0, u, 1, MPI_DOUBLE,
                     rank > 0 ? rank - 1 : MPI_PROC_NULL, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        for (int i = 1; i <= n; i++)
            v[i] = 0.5 * (u[i] + u[i - 1]);
        for (int i = 1; i <= n; i++)
            u[i] = v[i];
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
}
