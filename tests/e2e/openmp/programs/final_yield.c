/* libomp begins an untied task inside a final one that yields. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>

int order;

int main(int argc, char** argv) {
    int level;
    omp_lock_t gate;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    omp_init_lock(&gate);
#pragma omp parallel num_threads(2)
    {
#pragma omp master
        omp_set_lock(&gate);
#pragma omp barrier
        if (omp_get_thread_num() == 0) {
#pragma omp task untied
            order = 10 * order + 2;
#pragma omp task final(1)
            {
                for (int i = 0; i < 3; ++i) {
#pragma omp taskyield
                }
                order = 10 * order + 1;
            }
#pragma omp taskwait
        } else {
            omp_set_lock(&gate);
        }
        omp_unset_lock(&gate);
    }
    printf("order %d\n", order);
    return MPI_Finalize();
}
