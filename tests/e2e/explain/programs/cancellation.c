// In the edited version a level differs by less than the tolerance, and its rise by far more.
#include <mpi.h>

double level, rise;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    level = argc + 1e-10;
    rise = level - 1;
    double sum;
    MPI_Allreduce(&rise, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    MPI_Finalize();
}
