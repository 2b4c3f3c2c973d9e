// The result depends on the order of a busy atomic counter.
#include <mpi.h>
#include <stdio.h>
#define N 1500000
int order[N], filled;
int main(int argc, char **argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < N; i++) {
        int slot;
#pragma omp atomic capture
        slot = filled++;
        order[slot] = i;
    }
    long mix = 0;
    for (int i = 0; i < N; i += 1000) mix += (long)order[i] * i;
    MPI_Barrier(MPI_COMM_WORLD);
    printf("%ld\n", mix);
    MPI_Finalize();
}
