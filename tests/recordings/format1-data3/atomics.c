#include <mpi.h>
#include <stdio.h>
#include <string.h>

int main(int argc, char** argv) {
    int level, rank;
    unsigned total = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 6; ++step) {
        unsigned next = 0, order[8], bits;
        float sum = 0;
#pragma omp parallel for reduction(+ : sum) num_threads(4)
        for (unsigned i = 0; i < 8; ++i) {
            order[__atomic_fetch_add(&next, 1, __ATOMIC_RELAXED)] = i;
            sum += 1.0F / (i + step + 3);
        }
        memcpy(&bits, &sum, sizeof bits);
        for (int i = 0; i < 8; ++i) {
            total = total * 31 + order[i] + bits;
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    printf("rank %d hash %u\n", rank, total);
    return MPI_Finalize();
}
