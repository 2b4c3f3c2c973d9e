// The order of a busy atomic sum is not logged, which changes its rounding.
#include <math.h>
#include <mpi.h>
#include <stdio.h>
static double tally[4];
int main(int argc, char **argv) {
    int provided;
    double sum[4];
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (int batch = 0; batch < 20; batch++) {
#pragma omp parallel for num_threads(4)
        for (int i = 0; i < 30000; i++) {
            double score = i + batch;
            for (int k = 0; k < 12; k++) score = sin(score + k);
#pragma omp atomic
            tally[i % 4] += score;
        }
        MPI_Allreduce(tally, sum, 4, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    printf("%.6f\n", sum[0]);
    MPI_Finalize();
}
