// %g prints 308641.75 without a decimal point. The integer 3 is not the rounded 2.75 beside it.
#include <mpi.h>
#include <stdio.h>
double flux[4];
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    flux[1] = 1.5 + argc; // MASS
    int steps = 2 + argc; // STEPS
    printf("mass = %g\n", 123456.7 * flux[1]);
    printf("steps = %d until %.2f\n", steps, flux[1] + 0.25);
    MPI_Finalize();
}
