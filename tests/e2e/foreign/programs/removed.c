/* Uses each function that MPI 3.0 has removed. */
#define OMPI_OMIT_MPI1_COMPAT_DECLS 0
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

static int errors;

static void onError(MPI_Comm* comm, int* code, ...) {
    errors += *comm != MPI_COMM_NULL && *code != MPI_SUCCESS;
}

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Comm comm;
    MPI_Errhandler made, found;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_dup(MPI_COMM_WORLD, &comm);
    MPI_Errhandler_create(onError, &made);
    MPI_Errhandler_set(comm, made);
    MPI_Errhandler_get(comm, &found);

    int* cells = calloc(8, sizeof *cells);
    int one = 1;
    MPI_Aint shift = 4, start = 0, extent = 0, low = 0, high = 0;
    MPI_Datatype pair, shifted, absolute;
    MPI_Type_hvector(2, 1, 12, MPI_INT, &pair);
    MPI_Type_hindexed(1, &one, &shift, pair, &shifted);
    MPI_Type_extent(shifted, &extent);
    MPI_Type_lb(shifted, &low);
    MPI_Type_ub(shifted, &high);
    MPI_Address(cells, &start);
    MPI_Type_struct(1, &one, &start, &shifted, &absolute);
    MPI_Type_commit(&absolute);
    cells[4] = rank == 0 ? 42 : 0;
    MPI_Bcast(MPI_BOTTOM, 1, absolute, 0, comm);
    printf("%d %d %ld %ld %ld %d\n", errors, found == made, (long)extent, (long)low, (long)high, cells[4]);
    free(cells);
    MPI_Finalize();
    return 0;
}
