// The threads take turns at the reduction.
#include <mpi.h>
#include <omp.h>

double part, total;

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_SERIALIZED, &provided);
#pragma omp parallel num_threads(2)
    for (int step = 1; step <= 6; step++) {
        if (omp_get_thread_num() == (step % 3 != 0)) {
            part = step;
            MPI_Allreduce(&part, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        }
#pragma omp barrier
    }
    MPI_Finalize();
}
