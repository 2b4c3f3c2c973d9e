/* The optimiser joins the four assignments into two stores. */
#include <mpi.h>
#include <stdio.h>
struct Params { double dt, viscosity; int nx, ny; } params;
__attribute__((noinline)) void set_defaults(struct Params* p) {
    p->dt = 0.001; /* DT */
    p->viscosity = -5.0; /* VISCOSITY */
    p->nx = 64;
    p->ny = 7; /* NY */
}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    set_defaults(&params);
    MPI_Barrier(MPI_COMM_WORLD);
    printf("%g %g %d %d\n", params.dt, params.viscosity, params.nx, params.ny);
    MPI_Finalize();
}
