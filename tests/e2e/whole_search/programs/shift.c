/* A ring whose cells move one place in each step. Rank 1 gains half a unit in step 23, so the mass of two ranks goes
   from 64.25 to 64.75. The arguments are the number of steps, and the pause of each in microseconds. A third aborts. */
#include <math.h>
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

enum { n = 32 };
struct Particle {
    int kind;
    float mass;
} particles[20];
double table[3][20];
double ages[n];
double *rows[3];
int count = 7;

int max(const double *values) {
    return values == NULL ? -1 : -2;
}

static double total(double own) {
    double all;
    MPI_Allreduce(&own, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* TOTAL */
    return all;
}

int main(int argc, char **argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const int steps = argc > 1 ? atoi(argv[1]) : 40, pause = argc > 2 ? atoi(argv[2]) : 0;
    double *u = calloc(n + 2, sizeof *u), *next = calloc(n + 2, sizeof *next);
    for (int i = 1; i <= n; i++) u[i] = rank == 0 && i == 1 ? 1.25 : 1;
    for (int i = 0; i < 60; i++) table[i / 20][i % 20] = i == 41 ? NAN : i - 10;
    for (int i = 0; i < 20; i++) particles[i] = (struct Particle){i % 3, 0.5F * i};
    for (int i = 0; i < 3; i++) rows[i] = table[2 - i];
    for (int step = 1; step <= steps; step++) {
        for (int i = 0; i < n; i++) ages[i] = step; /* HEAD */
        MPI_Sendrecv(&u[n], 1, MPI_DOUBLE, (rank + 1) % size, 0, &u[0], 1, MPI_DOUBLE, (rank + size - 1) % size, 0,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        double own = 0, *old = u;
        for (int i = 1; i <= n; i++) next[i] = u[i - 1];
        u = next;
        next = old;
        if (rank == 1 && step == 23) u[20] += 0.5; /* BUG */
        for (int i = 1; i <= n; i++) own += u[i];
        total(own);
        total(step);
        if (pause > 0) usleep(pause);
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
    if (argc > 3) MPI_Abort(MPI_COMM_WORLD, 1);
    free(u);
    free(next);
    return MPI_Finalize();
}
