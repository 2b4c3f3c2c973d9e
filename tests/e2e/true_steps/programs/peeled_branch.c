/* The first pass is peeled, and the counter can be read only in a branch that this pass does not take. */
#include <mpi.h>
#include <stdio.h>

double value = 1, total;

__attribute__((noipa)) void scale(double factor) {
    value *= factor;
}

__attribute__((noipa)) void add(void) {
    MPI_Allreduce(&value, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
}

__attribute__((noipa)) int solve(int most, int period) {
    int k;
    for (k = 1; k < most && value > 0; k++) {
        if (k == 1) {
            scale(1);
        } else {
            double old = total;
            add();
            scale(total / old);
        }
        if (k % period == 0 || k + 1 == most) {
            printf("%d\n", k);
        }
        add();
        add();
    }
    return k;
}

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    solve(8, 4);
    return MPI_Finalize();
}
