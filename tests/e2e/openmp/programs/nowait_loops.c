// __kmpc_dispatch_init waits for a free buffer when a thread is several loops ahead. With a lock around that
// call, the program would hang.
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>
int cells[16][64];

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (int step = 0; step < 30; ++step) {
#pragma omp parallel num_threads(2)
        {
#pragma omp master
            usleep(2000); /* stands for the halo exchange */
            for (int block = 0; block < 16; ++block) {
#pragma omp for schedule(dynamic) nowait
                for (int i = 0; i < 64; ++i) cells[block][i] += i;
            }
        }
    }
    printf("cell %d\n", cells[15][63]);
    return MPI_Finalize();
}
