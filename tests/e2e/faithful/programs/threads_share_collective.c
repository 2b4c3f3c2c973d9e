/* Ranks: 2 (build with -fopenmp)
 * Bug: two threads of each rank reduce on the same communicator at once, so their sums get crossed.
 * A debugger should say: two threads of rank 0 are in collectives of one communicator at the same time. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int rank, size;
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
#pragma omp parallel num_threads(2)
    {
        int thread = omp_get_thread_num(), part = thread ? 100 : 1, sum = 0;
        usleep(100000 * (rank == 0 ? 1 - thread : 2 + thread));
        MPI_Allreduce(&part, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD); /* BUG */
        printf("rank %d thread %d: %d, wanted %d\n", rank, thread, sum, part * size);
    }
    MPI_Finalize();
    return 0;
}
