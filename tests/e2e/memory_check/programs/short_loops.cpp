// Overruns in loops that an optimiser unrolls or vectorises. With an argument, it runs their correct forms.
#include <mpi.h>

#include <algorithm>

#define APART __attribute__((noipa))

// The compiler knows no readers.
static volatile double sink;

double energy[8]; /* energy */
double force[3];  /* force */
double change[8];

template <int kBeyond>
APART static void components() {
    for (int d = 0; d < 3; ++d) {
        // NOLINTNEXTLINE(clang-analyzer-security.ArrayBound)
        force[d + kBeyond] = sink; /* shift */
    }
}

template <int kBeyond>
APART static void gradient() {
    for (int i = 0; i < 8; ++i) {
        change[i] = 2 * energy[i + kBeyond]; /* next */
    }
}

template <int kBeyond>
APART static void twice(const double* from) {
    double doubled[4] = {};
    for (int d = 0; d < 3 + kBeyond; ++d) {
        doubled[d] = 2 * from[d]; /* twice */
    }
    std::copy_n(doubled, 4, change);
}

template <int kBeyond>
APART static void all() {
    twice<kBeyond>(force);
    components<kBeyond>();
    gradient<kBeyond>();
    sink = force[0] * force[0] + force[1] * force[1] + force[2] * force[2] + energy[0] + change[7];
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    argc > 1 ? all<0>() : all<1>();
    MPI_Finalize();
}
