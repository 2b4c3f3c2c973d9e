/* Predefined handles of MPI, and one that the program has made. The division least / minus would overflow. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm world = MPI_COMM_WORLD, none;
    MPI_Datatype types[] = {MPI_DOUBLE, MPI_INT}, pair;
    MPI_Op op = MPI_MAX;
    MPI_Request request;
    MPI_Comm_split(world, MPI_UNDEFINED, 0, &none);
    MPI_Type_contiguous(2, types[0], &pair);
    MPI_Ibarrier(world, &request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    long least = -__LONG_MAX__ - argc, minus = -argc;
    int peers[] = {0, MPI_ANY_SOURCE, MPI_PROC_NULL};
    for (int i = 0; i < 3; i++) {
        MPI_Allreduce(MPI_IN_PLACE, &argc, 1, types[1], op, world); /* LOOK */
    }
    printf("%d %d %ld %ld\n", peers[1], peers[2], least, minus);
    MPI_Type_free(&pair);
    return MPI_Finalize();
}
