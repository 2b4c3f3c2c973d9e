/* Passes its first argument to system(). With a second one it then waits for ever. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const int status = system(argv[1]);
    MPI_Barrier(MPI_COMM_WORLD);
    while (argc > 2) {
        pause();
    }
    MPI_Finalize();
    return status != 0;
}
