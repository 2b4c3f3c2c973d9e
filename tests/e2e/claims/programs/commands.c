// Works through 24 commands. The last one prints the initial state, and runs the time steps.
#include <mpi.h>
#include <stdio.h>
static int rank;
static double mass;

static double total(double own) {
    MPI_Allreduce(MPI_IN_PLACE, &own, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    return own;
}

static void run(int aborts) {
    const double speed = total(aborts ? 1 : 1 / mass);
    if (rank == 0) printf("initial speed %g\n", speed);
    for (int step = 1; step <= 6; step++) {
        double load = step;
        MPI_Bcast(&load, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
        for (int sweep = 0; sweep < 3; sweep++) load = total(load);
        if (aborts && rank == 1 && step == 4) {
            fputs("the cell is empty\n", stderr);
            MPI_Abort(MPI_COMM_WORLD, 3);
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    setvbuf(stdout, NULL, _IOLBF, 0);
    char command = 'a';
    while (command != 'y') {
        MPI_Bcast(&command, 1, MPI_CHAR, 0, MPI_COMM_WORLD);
        if (command++ == 'x') run(argc > 1);
    }
    MPI_Finalize();
}
