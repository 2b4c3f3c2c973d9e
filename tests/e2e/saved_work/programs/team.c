/* In each time step, three threads call one function once each. */
#include <mpi.h>

static long leaf(int id) {
    long sum = id;
    for (int i = 0; i < 2000; i++) {
        sum += i % 3;
    }
    return sum;
}

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    long total = 0;
    for (int step = 0; step < 4; step++) {
#pragma omp parallel for reduction(+ : total) num_threads(3)
        for (int part = 0; part < 3; part++) {
            total += leaf(10 * step + part);
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize(); /* LAST */
    return total == 0;
}
