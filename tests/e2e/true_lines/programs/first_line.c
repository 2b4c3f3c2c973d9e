// At -O2 `advance` has no prologue, so a breakpoint stops at its entry.
#include <mpi.h>
#include <stdio.h>
struct field { int n; double u[8]; };
__attribute__((noinline)) void advance(struct field *f, double dt)
{
    for (int i = 0; i < f->n; i++)
        f->u[i] += dt;
}
int main(int argc, char **argv)
{
    MPI_Init(&argc, &argv);
    static struct field f = {8};
    for (int step = 1; step <= 5; step++) {
        double mine = step, dt;
        MPI_Allreduce(&mine, &dt, 1, MPI_DOUBLE, MPI_MIN, MPI_COMM_WORLD);
        advance(&f, dt);
    }
    printf("%g\n", f.u[0]);
    MPI_Finalize();
}
