/* Its threads race on a counter. With an argument they never stop. */
#include <mpi.h>

volatile long visits;

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    do {
#pragma omp parallel for
        for (int i = 0; i < 1000; i++)
            visits += i; /* visit */
    } while (argc > 1);
    /* The race need not strike, but this differs in each replay. */
    __asm__ volatile("1: rdrand %0; jnc 1b" : "=r"(visits));
    MPI_Finalize();
}
