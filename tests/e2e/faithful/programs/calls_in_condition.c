/* For breakpoint conditions that call functions, in a rank with several threads. */
#include <mpi.h>
#include <stdio.h>

static const char* const names[] = {"one", "two", "three", NULL};

int twice(int value) {
    return 2 * value;
}

int initial(const char* name) {
    return name[0];
}

int main(int argc, char** argv) {
    int provided = 0;
    long sum = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    for (int step = 0; step < 4; step++) {
        const char* name = names[step];
        sum += name != NULL; /* SERIAL */
        MPI_Barrier(MPI_COMM_WORLD);
    }
#pragma omp parallel for reduction(+ : sum) num_threads(3) schedule(static, 1)
    for (int i = 0; i < 90; i++) {
        sum += i; /* PARALLEL */
    }
    printf("sum %ld\n", sum);
    MPI_Finalize();
    return 0;
}
