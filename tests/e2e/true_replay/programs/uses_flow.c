#include <mpi.h>

double advance(double level);

int main(int argc, char** argv) {
    double level = 0;
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 4; step++) level = advance(level);
    return MPI_Finalize(); /* LAST */
}
