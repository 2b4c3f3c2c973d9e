/* Holds numbers in AVX-512 registers across a stop. With an argument, only the low quarters are in use. */
#include <mpi.h>
#include <stdio.h>

double clobber(double x) {
    __asm__ volatile("vzeroupper; kxorw %k1, %k1, %k1; vpxorq %zmm17, %zmm17, %zmm17");
    return 2 * x;
}

int main(int argc, char** argv) {
    const double in[8] = {1, 2, 3, 4, 5, 6, 7, 8};
    double low[8], high[8];
    unsigned mask = 77;
    MPI_Init(&argc, &argv);
    for (int turn = 0; turn < 3; turn++) {
        __asm__ volatile("vmovupd %0, %%zmm3; vmovupd %0, %%zmm17; kmovw %1, %%k1" : : "m"(in), "r"(mask + 1));
        if (argc > 1) {
            __asm__ volatile("vzeroupper");
        }
        __asm__ volatile("nop"); // HELD
        __asm__ volatile("vmovupd %%zmm3, %0; vmovupd %%zmm17, %1; kmovw %%k1, %2" : "=m"(low), "=m"(high), "=r"(mask));
        printf("%g %g %g %u;", low[7], high[0], high[7], mask);
    }
    printf("\n");
    return MPI_Finalize();
}
