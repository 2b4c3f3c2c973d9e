// At -O2, each iteration moves the maximum between two registers.
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#define LARGER(a, b) ((a) > (b) ? (a) : (b))
struct { double u, v, w, heat; } cell[1000];
double width = 0.15, dt;
int cells = 1000, nx = 10, ny = 10, nz = 10;
__attribute__((noinline)) static void chooseStep(void) {
    double rate = 0;
    for (int i = 0; i < cells; i++) {
        if (nx > 1) rate = LARGER(rate, (fabs(cell[i].u) + sqrt(cell[i].heat)) / width);
        if (ny > 1) rate = LARGER(rate, (fabs(cell[i].v) + sqrt(cell[i].heat)) / width);
        if (nz > 1) rate = LARGER(rate, (fabs(cell[i].w) + sqrt(cell[i].heat)) / width);
    }
    dt = 0.4 / rate;
}
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < cells; i++) cell[i].u = cell[i].v = cell[i].w = 0.1, cell[i].heat = 1;
    cell[17].v = 50;
    chooseStep();
    printf("dt = %g\n", dt);
    MPI_Finalize();
}
