/* Water flows down a channel that is split over the ranks. On 4 ranks the volume at the end is NaN, but it was
 * fine in the OLD version. The second tutorial finds out why. */
#include <math.h>
#include <mpi.h>
#include <stdio.h>

#define CELLS 12

static double depth[CELLS + 1], flux[CELLS + 1], width[CELLS + 1];

static double widthAt(int cell) {
#ifdef OLD
    return 2.0 - 0.004 * cell;
#else
    return 2.0 - 0.04 * cell;
#endif
}

static void flow(int upstream, int downstream) {
    for (int i = 1; i <= CELLS; i++) {
        const double speed = sqrt(9.81 * depth[i]);
        flux[i] = 0.05 * speed * depth[i];
    }
    MPI_Sendrecv(&flux[CELLS], 1, MPI_DOUBLE, downstream, 0, &flux[0], 1, MPI_DOUBLE, upstream, 0, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    for (int i = 1; i <= CELLS; i++) {
        depth[i] += (flux[i - 1] - flux[i]) / width[i];
    }
}

int main(int argc, char** argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (int i = 1; i <= CELLS; i++) {
        width[i] = widthAt(rank * CELLS + i);
        depth[i] = 1.0 + 0.01 * i;
    }
    flux[0] = 0.15;
    for (int step = 0; step < 30; step++) {
        flow(rank > 0 ? rank - 1 : MPI_PROC_NULL, rank < size - 1 ? rank + 1 : MPI_PROC_NULL);
    }
    double mine = 0, volume = 0;
    for (int i = 1; i <= CELLS; i++) {
        mine += depth[i] * width[i];
    }
    MPI_Reduce(&mine, &volume, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("volume = %g\n", volume);
    }
    return MPI_Finalize();
}
