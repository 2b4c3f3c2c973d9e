// Prints a NaN through a stream. With an argument, it throws an exception instead.
#include <mpi.h>

#include <iostream>
#include <stdexcept>

double width, ratio;

int main(int argc, char** argv) { // NOLINT(bugprone-exception-escape): that is the fault
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    width = 1 - rank;
    if (argc > 1 && width <= 0) {
        throw std::runtime_error("no width");
    }
    ratio = width / width;
    MPI_Barrier(MPI_COMM_WORLD);
    std::cout << "ratio=" << ratio << " of " << rank << '\n';
    MPI_Finalize();
}
