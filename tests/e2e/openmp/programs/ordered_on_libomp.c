// GCC's code on libomp: the request for the next ordered chunk waits for the earlier ones.
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>
int hits;

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
#pragma omp parallel for ordered schedule(dynamic) num_threads(2)
    for (int i = 0; i < 100; ++i) {
        usleep(i % 3 * 500);
        if (i % 10 == 0) {
#pragma omp ordered
            ++hits;
        }
    }
    printf("%d hits\n", hits);
    return MPI_Finalize();
}
