/* The order of an atomic counter decides the MPI calls. The last step has a race. */
#include <mpi.h>
#include <unistd.h>

enum { ITEMS = 30, STEPS = 10 };
int queue[ITEMS], total;

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (int step = 1; step <= STEPS; step++) {
        int used = 0;
#pragma omp parallel for
        for (int i = 0; i < ITEMS; i++) {
            usleep(50);
            queue[__atomic_fetch_add(&used, 1, __ATOMIC_RELAXED)] = i;
        }
        for (int i = 0; i < ITEMS; i++)
            MPI_Bcast(queue, queue[i], MPI_INT, 0, MPI_COMM_WORLD);
    }
#pragma omp parallel for
    for (int i = 0; i < ITEMS; i++)
        total += queue[i]; /* sum */
    MPI_Finalize();
}
