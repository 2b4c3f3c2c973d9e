/* Four threads write files of their own, and the first mostly waits for the others. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>

long rounds;

static void write_lines(int thread) {
    char name[32];
    snprintf(name, sizeof name, "lines.%d", thread);
    FILE *file = fopen(name, "w");
    for (int line = 0; line < (thread == 0 ? 100 : 400); ++line) {
        fprintf(file, "%d\n", line);
        fflush(file);
    }
    fclose(file);
}

int main(int argc, char **argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    for (;;) { /* BEGIN */
        MPI_Barrier(MPI_COMM_WORLD);
        do {
#pragma omp parallel num_threads(4)
            write_lines(omp_get_thread_num());
        } while (++rounds % 20 != 0);
    }
}
