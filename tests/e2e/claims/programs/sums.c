/* The argument changes the fourth reduction. */
#include <mpi.h>
#include <stdlib.h>

static int finish(void) { return MPI_Finalize(); }

int main(int argc, char **argv)
{
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 6; step++) {
        double sum, part = step < 3 ? 1 : atof(argv[1]);
        MPI_Allreduce(&part, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    return finish();
}
