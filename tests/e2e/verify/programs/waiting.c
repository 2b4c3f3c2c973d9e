/* The main thread waits at the end of a parallel region for a thread that never gets there. */
#include <mpi.h>
#include <omp.h>
#include <unistd.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
#pragma omp parallel num_threads(2) /* REGION */
    if (omp_get_thread_num() == 0) {
        MPI_Barrier(MPI_COMM_WORLD);
    } else {
        pause();
    }
    return MPI_Finalize();
}
