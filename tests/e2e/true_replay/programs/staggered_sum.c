/* Two threads add to one counter without a lock. One comes much later, so the race always ends alike. */
#include <mpi.h>
#include <omp.h>

long hits, seen[4];

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (int step = 0; step < 4; step++) {
#pragma omp parallel num_threads(2)
        {
            for (int i = omp_get_thread_num() * 200000; i > 0; i--) {
            }
            hits++;
        }
        seen[step] = hits;
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
    return 0;
}
