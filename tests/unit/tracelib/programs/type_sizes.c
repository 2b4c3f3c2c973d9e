/* Sends one element of datatypes that get the same handle in turn, each followed by a predefined type. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int length, reused = 0, data[4] = {0};
    MPI_Datatype type, last = MPI_DATATYPE_NULL;
    MPI_Init(&argc, &argv);
    for (length = 2; length <= 4; ++length) {
        MPI_Type_contiguous(length, MPI_INT, &type);
        MPI_Type_commit(&type);
        reused = reused || type == last;
        last = type;
        MPI_Send(data, 1, type, MPI_PROC_NULL, 0, MPI_COMM_WORLD);
        MPI_Type_free(&type);
        MPI_Send(data, length, length == 3 ? MPI_SHORT : MPI_CHAR, MPI_PROC_NULL, 0, MPI_COMM_WORLD);
    }
    printf("reused %d\n", reused);
    MPI_Finalize();
    return 0;
}
