/* Aborts once the file `go` exists. */
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char **argv)
{
    int wanted = 7;
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    puts("waits");
    fflush(stdout);
    while (access("go", F_OK) != 0)
        usleep(20000);
    wanted += 1; /* COUNT */
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Abort(MPI_COMM_WORLD, wanted); /* FAIL */
}
