// Clang inlines the body of a region into a function that has the line of the directive.
#include <mpi.h>
double a[200], b[200], count[7];
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    int n = 199 + argc;
    for (int i = 0; i < n; i++) a[i] = i;
#pragma omp parallel num_threads(2)
    {
#pragma omp for
        for (int i = 0; i < n; i++)
            b[i] = 2 * a[i]; // DOUBLE
#pragma omp for
        for (int i = 0; i < n; i++)
            count[i % 7] += b[i]; // RACE
    }
    MPI_Barrier(MPI_COMM_WORLD); // END
    MPI_Finalize();
}
