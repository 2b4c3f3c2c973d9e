/* The stacks of so many threads lie between their heaps. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>

enum { THREADS = 16 };
unsigned long stacks[THREADS];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
#pragma omp parallel num_threads(THREADS)
    {
        const int me = omp_get_thread_num(); /* ASK */
        stacks[me] = (unsigned long)&me;
    }
    puts("done"); /* END */
    return MPI_Finalize();
}
