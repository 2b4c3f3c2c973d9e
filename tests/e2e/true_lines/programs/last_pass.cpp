// The last pass of the loop in copyEdge writes a.cells[1762].
#include <cstdio>
#include <mpi.h>
struct Table {
    int width;
    double* cells;
    // NOLINTNEXTLINE(bugprone-implicit-widening-of-multiplication-result)
    double* operator[](int row) { return cells + width * row; }
};
struct Plate {
    int m = 40, n = 40, kind = 1;
    Table a{42, new double[1764]()}, b{42, new double[1764]()}, c{42, new double[1764]()};
    __attribute__((noinline)) void copyEdge() {
        for (int j = 1; j <= n; j++) {
            a[m + 1][j] = a[m][j];
            b[m + 1][j] = b[m][j];
            c[m + 1][j] = c[m][j];
        }
    }
    __attribute__((noinline)) void advance(double dt) {
        for (int j = 1; j <= n; j++)
            a[m][j] += dt * j;
    }
};
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Plate* plate = new Plate;
    for (int step = 1; step <= 30; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        plate->copyEdge();
        MPI_Barrier(MPI_COMM_WORLD);
        plate->advance(step);
    }
    std::printf("%g\n", plate->a[41][40]);
    MPI_Finalize();
}
