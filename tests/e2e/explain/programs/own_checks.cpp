// A program that reports its errors itself. Arguments: "caught", "nan" or "flag"; anything else is correct.
#include <mpi.h>

#include <cmath>
#include <cstdio>
#include <cstring>
#include <stdexcept>

int rank = 0;
bool parallel = true;

// A debugger that evaluates a subscript of this in the live rank makes it print.
struct Table {
    int operator[](int index) const { return std::puts("subscript") + index; }
} table;

void giveUp(const char* text) {
    std::fprintf(stderr, "error: %s\n", text);
    if (parallel) {
        MPI_Abort(MPI_COMM_WORLD, rank < 9 ? 1 : table[rank]);
    }
    MPI_Finalize();
}

void split(int cells) {
    if (cells < 1) { // CELLS
        throw std::runtime_error("no <cells>");
    }
}

double speedOf(double mass) {
    const double speed = mass / mass; // SPEED
    return speed;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const auto has = [argv](const char* fault) { return std::strcmp(argv[1], fault) == 0; };
    try {
        split(has("caught") ? 1 - rank : 1);
    } catch (const std::exception& error) {
        giveUp(error.what());
    }
    const double speed = speedOf(has("nan") || has("flag") ? 1 - rank : 1);
    if (has("nan") && !(speed < 1e9)) { // CHECK
        giveUp("bad speed");
    }
    int bad = std::isnan(speed) ? 1 : 0;
    MPI_Allreduce(MPI_IN_PLACE, &bad, 1, MPI_INT, MPI_MAX, MPI_COMM_WORLD);
    if (bad != 0 && rank == 0) {
        giveUp("the solver has diverged");
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
}
