// A correct restart. It sends one ghost value that nobody reads, and reduces a timing in each step.
#include <mpi.h>
#include <stdio.h>

double u[4], halo[4];

static void wall(double* p) {
    p[0] = -p[1];
}

static void boundaries(int other) {
    MPI_Sendrecv(u, 4, MPI_DOUBLE, other, 0, halo, 4, MPI_DOUBLE, other, 0, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    wall(u); /* halo[0] is never read */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int me, first = 0;
    char name[16];
    MPI_Comm_rank(MPI_COMM_WORLD, &me);
    snprintf(name, sizeof name, "wall.%d", me);
    for (int i = 1; i < 4; i++)
        u[i] = 1.0 / (i + 3 * me + 2);
    FILE* file = fopen(name, argc > 1 ? "r" : "w");
    if (argc > 1 && fread(u + 1, 8, 3, file) == 3)
        first = 4;
    for (int step = first; step < 10; step++) {
        double time = MPI_Wtime();
        boundaries(1 - me);
        for (int i = 3; i > 0; i--)
            u[i] += 0.1 * (halo[i] - u[i - 1]);
        if (step == 3)
            fwrite(u + 1, 8, 3, file);
        time = MPI_Wtime() - time;
        MPI_Allreduce(MPI_IN_PLACE, &time, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
    }
    fclose(file);
    if (me == 0)
        printf("%.17g\n", u[3]);
    MPI_Finalize();
}
