// A grid whose operator is a member template.
#include <array>
#include <mpi.h>

struct Grid {
    std::array<double, 12> cells{};

    template <class Row, class Column>
    double& operator()(Row row, Column column) {
        return cells[row * 4 + column];
    }
};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Grid grid;
    grid(1, 2) = 7;
    return MPI_Finalize();
}
