// A reference outlives the growth of its vector.
#include <mpi.h>

#include <vector>

namespace {

volatile double sink;

__attribute__((noipa)) void grow(std::vector<double>& cells) {
    cells.resize(1000); /* resize */
    sink = 0;
}

__attribute__((noipa)) double twice(const double& value) {
    return 2 * value; /* use */
}

} // namespace

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    std::vector<double> cells(10); /* cells */
    const double& third = cells[2];
    grow(cells);
    sink = twice(third);
    MPI_Finalize();
}
