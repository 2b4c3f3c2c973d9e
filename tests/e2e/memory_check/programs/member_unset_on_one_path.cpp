// A constructor sets a coefficient on one path only. The object reuses a freed block.
#include <algorithm>
#include <cstdio>
#include <mpi.h>
#include <vector>

struct Diffusion {
    double spare[4], viscosity, conductivity;
    __attribute__((noinline)) explicit Diffusion(bool withEnergy) {
        viscosity = 0.01;
        if (withEnergy)
            conductivity = 0.02;
    }
};

__attribute__((noinline)) double domainLength(int cells) {
    std::vector<double> faces(6);
    for (int i = 0; i < 6; ++i)
        faces[i] = 100.0 * i * cells;
    volatile double* keep = faces.data();
    return keep[5] - keep[0];
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double dx = domainLength(argc) / 1000;
    Diffusion* diffusion = new Diffusion(argc > 1); /* new */
    // NOLINTNEXTLINE(clang-analyzer-core.UndefinedBinaryOperatorResult): the error to be found
    double dt = dx * dx / (diffusion->viscosity + diffusion->conductivity);   /* use */
    MPI_Allreduce(MPI_IN_PLACE, &dt, 1, MPI_DOUBLE, MPI_MIN, MPI_COMM_WORLD); /* reduce */
    std::printf("dt %g\n", dt);
    MPI_Finalize();
}
