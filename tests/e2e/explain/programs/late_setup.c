// A value from the set-up causes a late NaN. Arguments: STEPS MICROSECONDS_PER_STEP.
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>
#define N 2048
static double capacity;
static void set_up(int rank, int steps) {
    capacity = 2.0 * steps;
    if (rank == 2)
        capacity = steps - 10; /* the fault */
}
int main(int argc, char** argv) {
    int rank, size, steps = atoi(argv[1]), nap = atoi(argv[2]);
    static double out[N], in[N];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    set_up(rank, steps);
    char name[32];
    sprintf(name, "series.%d.txt", rank);
    FILE* series = fopen(name, "w");
    double last = MPI_Wtime();
    for (int step = 0; step < steps; step++) {
        if (usleep(nap))
            fprintf(series, "sleep interrupted\n");
        for (int i = 0; i < N; i++)
            out[i] = rank + step * 0.37 + i;
        MPI_Sendrecv(out, N, MPI_DOUBLE, (rank + 1) % size, 0, in, N, MPI_DOUBLE, (rank + size - 1) % size, 0,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        double room = capacity - step;
        double flow = sqrt(room) + 1e-6 * in[7], total;
        MPI_Allreduce(&flow, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        double now = MPI_Wtime();
        fprintf(series, "%d %.3f\n", step, now - last);
        fflush(series);
        last = now;
        if (rank == 0 && (step % 200 == 0 || step == steps - 1)) {
            printf("step %d total %g\n", step, total);
            fflush(stdout);
        }
    }
    fclose(series);
    MPI_Finalize();
}
