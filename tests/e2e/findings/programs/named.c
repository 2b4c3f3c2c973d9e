/* Three ranks. The second communicator may get the handle of the first. */
#include <mpi.h>

int main(int argc, char** argv) {
    int rank;
    MPI_Comm world = MPI_COMM_WORLD, row;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(world, &rank);
    MPI_Comm_split(world, rank / 2, 0, &row);
    MPI_Comm_set_name(row, "row");
    MPI_Barrier(row);
    MPI_Comm_free(&row);
    MPI_Comm_dup(world, &row);
    MPI_Barrier(row);
    MPI_Comm_free(&row);
    MPI_Finalize();
    return 0;
}
