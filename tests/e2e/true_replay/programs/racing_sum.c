/* Two threads add to one counter. With ORDERED they have no race. */
#include <mpi.h>

long hits, seen[4];

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (int step = 0; step < 4; step++) {
#ifdef ORDERED
#pragma omp parallel for num_threads(2) reduction(+ : hits)
#else
#pragma omp parallel for num_threads(2)
#endif
        for (int i = 0; i < 4000000; i++) hits++;
        seen[step] = hits;
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
    return 0;
}
