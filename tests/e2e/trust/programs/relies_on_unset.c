/* It fails if its dead stack is filled. Later, an unset array holds what MPI has left on the stack. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

static void expectNoFill(void) {
    volatile char unset[2048];
    int equal = 0;
    for (int i = 0; i < 1024; ++i) {
        equal += unset[i] == unset[0] && unset[0] != 0; /* NOLINT(clang-analyzer-core.UndefinedBinaryOperatorResult) */
    }
    if (equal == 1024) {
        abort();
    }
}

static void report(int sum) {
    char text[8192];
    snprintf(text, sizeof text, "sum %d", sum);
    puts(text); /* STOP */
}

int main(int argc, char** argv) {
    int sum = 1;
    MPI_Init(&argc, &argv);
    MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    expectNoFill();
    report(sum);
    MPI_Finalize();
}
