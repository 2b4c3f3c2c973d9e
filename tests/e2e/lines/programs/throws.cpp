// Exceptions lead past one line and to another.
#include <mpi.h>

int failures = 0;
int passes = 0;

void check(int step) {
    if (step % 3 == 0) {
        throw step; // NOLINT(hicpp-exception-baseclass)
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 7; ++step) {
        try {
            check(step); // CALL
            ++passes;    // PASSED
        } catch (int) {
            ++failures; // CAUGHT
        }
    }
    MPI_Finalize();
}
