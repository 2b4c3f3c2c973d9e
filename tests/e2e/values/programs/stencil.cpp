#include "stencil.h"

#include <mpi.h>

#include <cstdio>

[[gnu::noipa]] void relax(Plate& to, const Plate& from) {
    for (int i = 1; i < to.size - 1; ++i) {
        for (int j = 1; j < to.size - 1; ++j) {
            to(i, j) = (from(i + 1, j) + from(i - 1, j) + from(i, j + 1) + from(i, j - 1)) / 4; // STENCIL
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Plate from{39 + argc};
    Plate to{from.size};
    for (int i = 0; i < from.size * from.size; ++i) {
        const int row = i / from.size;
        from(row, i % from.size) = (100 * row) + (i % from.size);
    }
    relax(to, from);
    Table table;
    table(4) = to(1, 1);
    MPI_Barrier(MPI_COMM_SELF); // END
    std::printf("%g %g\n", table(4), *from.cells.data(argc));
    return MPI_Finalize();
}
