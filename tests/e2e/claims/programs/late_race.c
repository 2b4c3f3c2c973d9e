/* The diagnostic after 300 correct time steps lacks a reduction clause. */
#include <mpi.h>
enum { N = 2000000 };
double u[N], total;
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 300; step++) {
#pragma omp parallel for num_threads(2)
        for (int i = 0; i < N; i++) u[i] += 1;
        MPI_Barrier(MPI_COMM_WORLD);
    }
    double sum = 0;
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < 5 * N; i++) sum += u[i / 5];
    total = sum; /* KEEP */
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* LAST */
}
