#include <math.h>
#include <mpi.h>
#include <stdio.h>
double flux[4], depth[4];
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    flux[1] = 1.5 + argc;
    depth[2] = -flux[1];
    double speed = sqrt(depth[2]);
    printf("speed = %f\n", speed);
    printf("mass = %g\n", 123456.7 * flux[1]);
    MPI_Finalize(); // END
}
