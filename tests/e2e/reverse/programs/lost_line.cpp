// The statement in the loop begins with inlined code of another file.
#include "lost_line.h"

#include <cstdio>
#include <mpi.h>

__attribute__((noinline)) void shift(Table& to, Table& from, int rows) {
    for (int row = 0; row < rows; row++) {
        for (int column = 1; column < to.width; column++) {
            to.at(row, column) = from.at(row, column - 1) * 3 + 1; /* SHIFT */
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Table to{argc + 2, std::vector<double>(12)};
    Table from{argc + 2, std::vector<double>(12, 2)};
    shift(to, from, argc + 1);
    std::printf("%g\n", to.at(1, 2));
    MPI_Finalize();
}
