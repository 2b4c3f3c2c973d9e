/* Reads behind two blocks, writes behind a third, and aborts in free. */
#include <mpi.h>
#include <stdlib.h>

int main(int argc, char **argv)
{
    MPI_Init(&argc, &argv);
    double *wind = calloc(5001, sizeof *wind);
    double *snow = calloc(5001, sizeof *snow);
    double *rain = calloc(5001, sizeof *rain);
    double *spare = calloc(5001, sizeof *spare);
    for (int step = 0; step < 30; step++) {
        int cell = step == 25 ? 5001 : step;
        double w = wind[cell];
        double s = snow[cell];
        rain[cell] = w + s + 1.5; /* OVERRUN */
        MPI_Barrier(MPI_COMM_WORLD);
    }
    free(spare);
    return MPI_Finalize();
}
