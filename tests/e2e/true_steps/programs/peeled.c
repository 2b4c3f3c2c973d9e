/* The optimiser peels the first pass, so the test at the top of the body has code only there. */
#include <mpi.h>

double value = 1, total;

__attribute__((noinline)) void begin(void) {
    MPI_Barrier(MPI_COMM_WORLD);
}

__attribute__((noinline)) void add(void) {
    MPI_Allreduce(&value, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
}

int main(int argc, char **argv) {
    int k;
    MPI_Init(&argc, &argv);
    for (k = 1; k < 7 + argc && value > 0; k++) {
        if (k == 1) {
            begin();
        } else {
            add();
        }
        value = k + total;
        add();
    }
    return MPI_Finalize() + k - 8;
}
