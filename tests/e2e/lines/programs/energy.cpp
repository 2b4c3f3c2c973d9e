// GCC marks few statements of an optimised template.
#include <cstdio>
#include <mpi.h>

namespace {

template <class T>
T energy(const T* speed, int count, T mass) {
    T sum = 0;
    for (int i = 0; i < count; ++i) {
        const T square = speed[i] * speed[i]; // SQUARE
        sum += mass * square;                 // ADD
    }
    return sum / 2;
}

} // namespace

double speeds[8] = {1, 2, 3, 4, 5, 6, 7, 8};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const double total = energy(speeds, 4 + argc, 1.5 * argc);
    std::printf("%g\n", total);
    MPI_Finalize();
}
