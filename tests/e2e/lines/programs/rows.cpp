// At -O2, the pointers of these loops have no location at the line that uses them.
#include <cstdio>
#include <mpi.h>

struct Matrix {
    int offsets[4];
    double entries[9];
};

Matrix matrix{{0, 2, 5, 9}, {1, 2, 3, 4, 5, 6, 7, 8, 9}};
double sums[3];

__attribute__((noinline)) void note(double value) {
    sums[0] += value;
}

__attribute__((noinline)) void scale(Matrix& own, int row) {
    double* entries = &own.entries[own.offsets[row]];
    double* moving = entries;
    entries[1] = 2 * entries[0]; // DOUBLE
    std::printf("%p\n", static_cast<void*>(moving));
    moving = sums;
    note(row);
    std::puts("scaled"); // LATE
    note(*moving);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    scale(matrix, argc);
    MPI_Finalize();
}
