// The operands of a NaN are elements of the copy `old`, whose pointer is optimised out.
#include <cstdio>
#include <mpi.h>
#include <vector>
struct Grid {
    int n, rank;
    double dx;
    std::vector<double> u;
};
static double relax(Grid& g, double dt) {
    std::vector<double> old = g.u;
    double sum = 0;
    for (int i = 1; i <= g.n; i++) {
        g.u[i] = old[i] + dt * (old[i - 1] - 2 * old[i] + old[i + 1]) / (g.dx * g.dx);
        sum += g.u[i];
    }
    return sum;
}
Grid g;
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &g.rank);
    g.n = 8;
    g.dx = 1 / (g.rank + 1); // NOLINT(bugprone-integer-division)
    g.u.assign(g.n + 2, 1.0);
    for (int step = 0; step < 3; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        double mine = relax(g, 0.01), total;
        MPI_Allreduce(&mine, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        if (g.rank == 0)
            printf("total = %g\n", total);
    }
    return MPI_Finalize();
}
