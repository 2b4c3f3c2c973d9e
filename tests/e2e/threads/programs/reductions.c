/* Sums whose rounding depends on the order of the threads, and tasks that note their order. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>

enum { THREADS = 4 };

int main(int argc, char** argv) {
    int level, order = 0, tasks = 0, copied = 0;
    float sum = 0;
    const float terms[THREADS] = {1e8F, 1, -1e8F, 1};
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
#pragma omp parallel num_threads(THREADS)
    {
        int value = 0;
        for (volatile int turn = 0; turn < 3000000 * (THREADS - omp_get_thread_num()); turn++) {
        }
        order = order * 10 + omp_get_thread_num() + 1;
#pragma omp for schedule(static, 1) reduction(+ : sum)
        for (int i = 0; i < THREADS; i++) {
            sum += terms[i];
        }
#pragma omp single copyprivate(value)
        value = 7;
        order = order * 10 + omp_get_thread_num() + 1;
        copied += value;
#pragma omp single
        for (int i = 1; i <= 5; i++) {
#pragma omp task
            tasks = tasks * 10 + i;
        }
    }
    printf("order %d, sum %g, tasks %d, copied %d\n", order, sum, tasks, copied);
    MPI_Finalize();
}
