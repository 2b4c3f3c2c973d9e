/* Threads run a busy atomic instruction at each offset in a word, while the library puts it back. */
#include <mpi.h>
#include <stdio.h>

enum { SITES = 8, ROUNDS = 400000, LOCK_PREFIX = 0xf0 };
long total;

#define SITE(offset)                                                                                         \
    extern const unsigned char site##offset[];                                                               \
    __attribute__((noipa)) static long add##offset(long value) {                                             \
        __asm__ volatile(".balign 64; .fill 56 + " #offset ", 1, 0x90; site" #offset ": lock xadd %0, (%1)"  \
                         : "+r"(value)                                                                       \
                         : "D"(&total)                                                                       \
                         : "memory", "cc");                                                                  \
        return value;                                                                                        \
    }
SITE(0)
SITE(1)
SITE(2)
SITE(3)
SITE(4)
SITE(5)
SITE(6)
SITE(7)

static void print_sites(void) {
    const volatile unsigned char* sites[SITES] = {site0, site1, site2, site3, site4, site5, site6, site7};
    for (int i = 0; i < SITES; ++i) {
        putchar(*sites[i] == LOCK_PREFIX ? 'o' : 'j');
    }
    printf(" %ld\n", total);
}

int main(int argc, char** argv) {
    long (*const functions[SITES])(long) = {add0, add1, add2, add3, add4, add5, add6, add7};
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    print_sites();
    for (int i = 0; i < SITES; ++i) {
#pragma omp parallel num_threads(3)
        for (int round = 0; round < ROUNDS; ++round) {
            functions[i](1);
        }
    }
    print_sites();
    return MPI_Finalize();
}
