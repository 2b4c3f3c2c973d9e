/* Clang keeps the lock of a critical section among the program's variables. */
#include <mpi.h>
#include <stdio.h>

int count;

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel num_threads(2)
#pragma omp critical
    ++count;
    printf("count %d\n", count);
    return MPI_Finalize();
}
