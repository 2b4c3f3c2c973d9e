/* Rank 0 waits for a file named "go", and the others wait for rank 0. */
#include <mpi.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int rank;
    prctl(PR_SET_PTRACER, PR_SET_PTRACER_ANY);
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    int numbers[3] = {rank, 10, 20};
    printf("ready %d\n", rank);
    fflush(stdout);
    while (rank == 0 && access("go", F_OK) != 0) {
        usleep(10000); // SLEEP
    }
    MPI_Barrier(MPI_COMM_WORLD);
    printf("done %d\n", numbers[0]); // DONE
    MPI_Finalize();
    return 0;
}
