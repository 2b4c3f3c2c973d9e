// At -O2 the zeros of each new object share their stores with the assignments that follow.
#include <mpi.h>

#include <cstdio>
#include <memory>

struct Cell {
    double mass, heat, speed, load;
    int id, owner;
};

[[gnu::noinline]] void show(const Cell& cell, const Cell& local, const double* field, const int* counts) {
    MPI_Barrier(MPI_COMM_WORLD);
    std::printf("%g %g %g %d\n", cell.mass, local.mass, *field, *counts);
}

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): the objects are small
    MPI_Init(&argc, &argv);
    auto cell = std::make_unique<Cell>();
    cell->mass = 1.5;
    cell->id = 7;
    auto field = std::make_unique<double[]>(4);
    field[0] = 1;
    auto counts = std::make_unique<int[]>(4);
    counts[1] = 5;
    MPI_Barrier(MPI_COMM_WORLD);
    Cell local = {};
    local.mass = 2.5;
    local.id = 8;
    show(*cell, local, field.get(), counts.get());
    MPI_Finalize();
}
