// Operands behind smart pointers and containers, in a function with a long name.
#include <mpi.h>

#include <array>
#include <complex>
#include <memory>
#include <vector>

double scaled[8], mixed;

namespace physics {
double gravity = 9.5;
}

struct Particle {
    std::array<double, 3> position{1, 2, 3};
    std::complex<double> phase{4, 5};
};

struct Cloud {
    std::vector<Particle> particles{3};
};

[[gnu::noinline]] void fill(double* values, int count) {
    for (int i = 0; i < count; i++) {
        values[i] = i + 0.5;
    }
}

[[gnu::noinline]] void scale(const std::vector<double>& in, int count) {
    std::unique_ptr<double[]> factor(new double[count]);
    fill(factor.get(), count);
    for (int i = 0; i < count; i++) {
        scaled[i] = factor[i] * in[i];
    }
}

template <typename Table>
[[gnu::noinline]] void mix(const Table& table, const std::shared_ptr<Cloud>& cloud) {
    mixed = table[1][2] * cloud->particles[2].position[1] + /* MIX */
            cloud->particles[1].phase.imag() * physics::gravity;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    scale(std::vector<double>(8, 3.0), 8);
    mix(std::vector(2, std::vector<double>(3, 6.0)), std::make_shared<Cloud>());
    return MPI_Finalize(); /* LAST */
}
