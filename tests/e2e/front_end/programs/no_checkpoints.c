/* Registers a data representation, after which no checkpoint can serve a move. */
#include <mpi.h>

static int extentOf(MPI_Datatype type, MPI_Aint* extent, void* state) {
    return MPI_Type_get_extent(type, state, extent);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Register_datarep("own", MPI_CONVERSION_FN_NULL, MPI_CONVERSION_FN_NULL, extentOf, NULL);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* line 12 */
    return 0;
}
