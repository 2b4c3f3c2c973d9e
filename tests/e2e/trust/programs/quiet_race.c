// The race leaves no trace in messages, in the output or at the end.
#include <mpi.h>

int count;

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel num_threads(2)
    count++;
    MPI_Barrier(MPI_COMM_WORLD);
    count = 0;
    return MPI_Finalize();
}
