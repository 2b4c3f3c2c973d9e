// Two runs differ in step 20, and two of their timers agree by chance.
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>
int main(int argc, char **argv) {
    int rank, bad = argc > 1;
    char stamp[32];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0) { /* any read that differs between the runs */
        FILE *f = fopen("stamp.txt", "w"); fprintf(f, "%d\n", (int)getpid()); fclose(f);
        f = fopen("stamp.txt", "r"); fgets(stamp, sizeof stamp, f); fclose(f);
    }
    double x = 1.1 + rank, sum, all[2];
    for (int step = 0; step < 50; step++) {
        x = x * 1.01 + (bad && step == 20); /* the real difference */
        MPI_Allreduce(&x, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    for (int timer = 0; timer < 30; timer++) { /* two timers agree by chance */
        double spent = timer == (bad ? 2 : 11) ? 0.000061 : 0.0137 * (timer + 1) + 0.00071 * bad;
        MPI_Allgather(&spent, 1, MPI_DOUBLE, all, 1, MPI_DOUBLE, MPI_COMM_WORLD);
    }
    if (rank == 0) printf("sum %f\n", sum);
    MPI_Finalize();
}
