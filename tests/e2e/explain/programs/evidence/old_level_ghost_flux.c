// Rightly uses a ghost cell of the old time level.
#include <mpi.h>
#include <stdio.h>
#define N 8
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    double u[N], old[N], ghost, c = 0.2;
    int edge = rank == 0 ? N - 1 : 0;
    for (int i = 0; i < N; i++) u[i] = 300 + 0.37 * (rank * N + i) * (rank * N + i);
    for (int step = 0; step < 5; step++) {
        MPI_Sendrecv(&u[edge], 1, MPI_DOUBLE, 1 - rank, 0, &ghost, 1, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        for (int i = 0; i < N; i++) old[i] = u[i];
        for (int i = 0; i + 1 < N; i++) { /* inner faces */
            double flux = c * (old[i + 1] - old[i]);
            u[i] += flux;
            u[i + 1] -= flux;
        }
        u[edge] += c * (ghost - old[edge]); /* the shared face: both values are rightly of the old level */
    }
    double celsius = u[edge] + 273.15; /* the bug: it should subtract */
    if (rank == 0) printf("probe = %.6f\n", celsius);
    MPI_Finalize();
    return 0;
}
