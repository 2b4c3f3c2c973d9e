/* After the last completed MPI call, threads take turns in an order that only their sleeps decide. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char** argv) {
    unsigned long order = 0;
    int unused;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &unused);
#pragma omp parallel num_threads(3)
    for (int i = 0; i < 12; ++i) {
        usleep(500);
#pragma omp critical
        order = 3 * order + omp_get_thread_num();
    }
    printf("order %lu\n", order);
    fflush(stdout);
    MPI_Recv(&unused, 1, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    return MPI_Finalize();
}
