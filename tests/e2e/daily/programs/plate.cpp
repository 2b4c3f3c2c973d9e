// A matrix object as a variable, and as a member of another object.
#include <array>
#include <mdspan>
#include <mpi.h>

struct Plate {
    std::mdspan<double, std::dextents<long, 2>> heat;
};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    std::array<double, 6> cells{1, 2, 3, 4, 5, 6};
    const auto grid = std::mdspan<double, std::dextents<long, 2>, std::layout_left>(cells.data(), 2, 3);
    const Plate plate{decltype(Plate::heat)(cells.data(), 3, 2)};
    grid[1, 2] += plate.heat[0, 1];
    return MPI_Finalize();
}
