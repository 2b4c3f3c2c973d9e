/* 2 ranks, -fopenmp. Steps: stopline record; stopline info; open; replay; wait. Two threads call MPI in turn.
   Right: Replay run and the departure say that several threads call MPI and that their order is not replayed.
 */
#include <mpi.h>
#include <omp.h>
#include <stdlib.h>
#include <unistd.h>
int main(int argc, char** argv) {
    int rank, given, *x = calloc(2, sizeof *x);
    MPI_Init_thread(&argc, &argv, MPI_THREAD_SERIALIZED, &given);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0) {
#pragma omp parallel num_threads(2)
        for (int i = 0; i < 500; i++) {
            usleep(20);
#pragma omp critical
            MPI_Send(x, 1, MPI_INT, 1, omp_get_thread_num(), MPI_COMM_WORLD);
        }
    } else
        for (int i = 0; i < 1000; i++)
            MPI_Recv(x, 1, MPI_INT, 0, MPI_ANY_TAG, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Finalize();
}
