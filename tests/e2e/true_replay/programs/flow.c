/* A library. SWAPPED stands for an edit that exchanges two variables. */
#include <mpi.h>

double advance(double level) {
#ifdef SWAPPED
    double outflow = 0.5;
    double inflow = 2.5;
#else
    double inflow = 2.5;
    double outflow = 0.5;
#endif
    MPI_Barrier(MPI_COMM_WORLD); /* IN_LIBRARY */
    return level + inflow - outflow;
}
