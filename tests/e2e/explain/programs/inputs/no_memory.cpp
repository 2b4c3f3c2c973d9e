// Rank 1 runs out of memory in the way that the argument chooses.
// The unchecked conversions and allocations are the subject of the test.
// NOLINTBEGIN(bugprone-unchecked-string-to-number-conversion,clang-analyzer-*)
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <mpi.h>
#include <string>
#include <vector>

static double* scratch(size_t count) {
    double* block = static_cast<double*>(malloc(count * sizeof(double))); // ALLOCATION
    block[0] = 1;
    return block;
}

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const std::string mode = rank == 1 ? argv[1] : "";
    const int edge = rank == 1 && argc > 2 ? atoi(argv[2]) : 10;
    for (int step = 0; step < 60; step++) {
        int cells = edge * edge * edge; // PRODUCT
        if (mode == "vector") {
            std::vector<double> field(cells);
        } else if (mode == "leak") {
            scratch(125000000);
        } else if (mode == "killed") {
            memset(malloc(2 << 20), 1, 2 << 20); // GROWTH
            if (step == 40) {
                raise(SIGKILL);
            }
        }
        double* work = scratch(cells);
        double sum;
        MPI_Allreduce(work, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        free(work);
    }
    MPI_Finalize();
}
// NOLINTEND(bugprone-unchecked-string-to-number-conversion,clang-analyzer-*)
