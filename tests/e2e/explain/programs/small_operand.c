// In the edited version both operands differ. The small one differs most, but has no effect on the sum.
#include <mpi.h>
#include <stdio.h>

double total;

__attribute__((noipa)) static double correctionOf(double x) {
    return x * 1e-13;
}

__attribute__((noipa)) static double fluxOf(double x) {
    return x * 1.25;
}

__attribute__((noipa)) static void combine(double correction, double flux) {
    total = correction + flux;
}

volatile double correction, flux;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    correction = correctionOf(argc + 1);
    flux = fluxOf(argc + 1);
    combine(correction, flux);
    double sum;
    MPI_Allreduce(&total, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    MPI_Finalize();
}
