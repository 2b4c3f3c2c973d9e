// Accessors with default arguments.
#include <mpi.h>

#include <array>
#include <cstdio>

struct Field {
    static constexpr int kLastLayer = 1;
    std::array<double, 8> cells{1, 2, 3, 4, 5, 6, 7, 8};
    double& operator()(int i, int j = 0, int k = kLastLayer) { return cells[i + 2 * j + 4 * k]; }
    [[nodiscard]] double scaled(int i, double factor = 0.5 * (1 + 2)) const;
};

double Field::scaled(int i, double factor) const {
    return factor * cells[i];
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    static Field field;
    MPI_Barrier(MPI_COMM_SELF); // LOOK
    MPI_Barrier(MPI_COMM_SELF); // STOP
    std::printf("%g %g %g %g\n", field(argc), field(argc, 1), field(argc, 1, 0), field.scaled(argc + 1));
    return MPI_Finalize();
}
