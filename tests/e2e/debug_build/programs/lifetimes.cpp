// Errors that leave no trace in the heap of an optimised build. Each rank makes another one.
#include <cstdio>
#include <mpi.h>
#include <vector>

namespace {

double sumWithRemoved() {
    std::vector<double> mass{1, 2, 3, 4};
    mass.pop_back();
    double sum = 0;
    for (std::size_t i = 0; i <= mass.size(); i++) {
        sum += mass[i]; /* CAPACITY */
    }
    return sum;
}

auto sourceTerm(double amplitude) {
    const double scaled = 2 * amplitude;
    // NOLINTNEXTLINE(clang-analyzer-core.StackAddressEscape)
    return [&] { return scaled; }; /* DANGLING */
}

struct Fields {
    double mass() const { return 1; }
    double (Fields::*methods[2])() const = {&Fields::mass, &Fields::mass};
    double (Fields::*spare)() const = &Fields::mass;
    // NOLINTNEXTLINE(clang-analyzer-security.ArrayBound)
    double get(int index) const { return (this->*methods[index])(); } /* METHOD */
};

} // namespace

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (argc > 1) {
        std::printf("%g\n", Fields().get(argc));
    } else if (rank == 0) {
        std::printf("%g\n", sumWithRemoved());
    } else {
        std::printf("%g\n", sourceTerm(0.5)());
    }
    MPI_Finalize();
}
