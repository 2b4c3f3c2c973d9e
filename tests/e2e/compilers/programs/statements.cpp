// Each marked line runs three times. Several have code that looks like that of an unrolled line.
#include <complex>
#include <mpi.h>
#include <sched.h>
#include <unistd.h>
#define TWICE(call) (call, call)
struct Cell {
    double values[9];
};
Cell cells[4];
std::complex<double> waves[4]; // NOLINT(bugprone-throwing-static-initialization): it is a constant
double lengths[4], sum;
static double squared(const double* v) {
    double result = 0;
    for (int k = 0; k < 3; ++k) {
        result += v[k] * v[k];
    }
    return result;
}
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 2 + argc; ++i) {
        // NOLINTNEXTLINE(clang-analyzer-security.ArrayBound): it gets no arguments
        cells[i] = cells[i + 1];               // RECORD
        TWICE(sched_yield());                  // MACRO
        waves[i] += waves[i + 1];              // COMPLEX
        lengths[i] = squared(cells[i].values); // INLINED
        sum += i > 0 ? lengths[i] : getpid();  // CHOICE
        if (sum > 0 && argc < 5) {             // TEST
            MPI_Barrier(MPI_COMM_WORLD);       // CALL
        }
    }
    MPI_Finalize();
}
