// Without the AVX prefix, the comparison's opcode is a return, and that of the addition has no operand.
#include <mpi.h>
#include <stdio.h>

static const double step = 1.25;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const double value = argc;
    double mask = 1;
    double sum = 0;
    for (int i = 0; i < 2 * argc; ++i) {
        __asm__ volatile("vcmpltsd %1, %1, %0" : "=x"(mask) : "x"(value)); /* COMPARE */
        __asm__ volatile("vaddsd %1, %0, %0" : "+x"(sum) : "m"(step));     /* ADD */
        __asm__ volatile("vmaxsd %0, %0, %0" : "+x"(sum));                 /* PLAIN */
    }
    printf("mask %g sum %g\n", mask, sum);
    MPI_Finalize();
    return 0;
}
