/* Uses functions that MPI 3.0 has removed. */
#define OMPI_OMIT_MPI1_COMPAT_DECLS 0
#include <mpi.h>
#include <stdio.h>
#pragma GCC diagnostic ignored "-Wdeprecated-declarations"

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Aint total = 0;
    MPI_Datatype spread;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Errhandler_set(MPI_COMM_WORLD, MPI_ERRORS_RETURN);
    MPI_Type_hvector(2, 1, 40, MPI_DOUBLE, &spread);
    MPI_Type_extent(spread, &total);
    MPI_Type_free(&spread);
    for (int step = 0; step < 3; ++step) {
        MPI_Barrier(MPI_COMM_WORLD);
    }
    printf("rank %d total %ld\n", rank, (long)total);
    MPI_Finalize();
    return 0;
}
