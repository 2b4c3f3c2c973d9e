// The breakpoint's instruction has the opcode 0xc2, which without the AVX prefix is a return.
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const double value = argc;
    double mask = 1;
    for (int i = 0; i < 2 * argc; ++i) {
        __asm__ volatile("vcmpltsd %1, %1, %0" : "=x"(mask) : "x"(value)); /* COMPARE */
    }
    printf("mask %g\n", mask);
    MPI_Finalize();
    return 0;
}
