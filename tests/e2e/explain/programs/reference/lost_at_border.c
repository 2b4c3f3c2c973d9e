// An atom at the border between two ranks is lost. Only the last of its counts is used.
#include <mpi.h>
#include <stdio.h>
static double atoms[28];

static int total(int own) {
    MPI_Allreduce(MPI_IN_PLACE, &own, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    return own;
}

int main(int argc, char** argv) {
    int rank, size, made = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const int first = rank * 28 / size + (rank > 0), end = (rank + 1) * 28 / size;
    for (int cell = first; cell < end; cell++) {
        atoms[cell] = 0.5 * cell; // BUG
        made++;
    }
    for (int table = 0; table < 4; table++) total(made);
    int unused;
    MPI_Reduce(&made, &unused, 1, MPI_INT, MPI_SUM, 0, MPI_COMM_WORLD);
    const double count = total(made);
    const double share = 3.7 / count;
    if (rank == 0) printf("share = %.9f\n", share);
    MPI_Finalize();
}
