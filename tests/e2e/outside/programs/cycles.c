/* Usage: cycles KIND. Its values and its calls depend on the cycle counter. With -DKERNEL it is a plug-in. */
#include <x86intrin.h>

#ifdef KERNEL
long kernel(void) {
    return (long)(__rdtsc() % 1000003);
}
#else
#include <dlfcn.h>
#include <mpi.h>
#include <setjmp.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static volatile long digest;
static void* volatile block;
static volatile int step;
static sigjmp_buf recovery;

/* Its variables lie in the red zone, or in vector registers. */
__attribute__((noinline)) static double sum_in_a_leaf(double start) {
    volatile long below[4] = {1, 2, 3, 4};
    unsigned processor = 0;
    for (int i = 0; i < 4; i++) {
        const unsigned long long first = __rdtsc(); /* FIRST */
        start = start * 1.5 + (double)below[i];     /* BETWEEN */
        digest = digest * 3 % 1000003 + (long)((__rdtscp(&processor) - first) % 1000 + first % 1000);
    }
    return start;
}

/* The flags outlast a reading, and the instruction behind it is the target of a jump. */
static int keeps_flags(void) {
    int carry = 0, rounds = 2;
    __asm__ volatile("stc; rdtsc; 1: adc $0, %0; shl $32, %%rdx; dec %1; clc; jnz 1b"
                     : "+r"(carry), "+r"(rounds)
                     :
                     : "rax", "rdx", "cc");
    return carry == 1;
}

static void on_fault(int number) {
    siglongjmp(recovery, number);
}

/* Neither children nor the program's own handling of faults may notice anything. */
static void use_signals_and_children(void) {
    sigset_t all, before;
    signal(SIGSEGV, on_fault);
    if (sigsetjmp(recovery, 1) == 0) {
        digest += *(volatile int*)block;
    }
    sigfillset(&all);
    sigprocmask(SIG_BLOCK, &all, &before);
    digest += (long)(__rdtsc() % 1000);
    sigprocmask(SIG_SETMASK, &before, NULL);
    if (system("date > /dev/null") != 0) {
        abort();
    }
}

#ifdef FFTW
#include <fftw3-mpi.h>

static void plan_transform(void) {
    ptrdiff_t rows, first;
    fftw_mpi_init();
    fftw_complex* cells =
        fftw_alloc_complex((size_t)fftw_mpi_local_size_2d(32, 32, MPI_COMM_WORLD, &rows, &first));
    digest += (long)fftw_cost(
        fftw_mpi_plan_dft_2d(32, 32, cells, cells, MPI_COMM_WORLD, FFTW_FORWARD, FFTW_MEASURE));
}
#endif

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
#ifdef FFTW
    plan_transform();
#endif
    if (strcmp(argv[1], "signals") == 0) {
        use_signals_and_children();
    } else if (strcmp(argv[1], "plugin") == 0) {
        digest += ((long (*)(void))dlsym(dlopen("libkernel.so", RTLD_NOW), "kernel"))();
    }
    for (long i = 0; strcmp(argv[1], "often") == 0 && i < 5000000; i++) {
        block = (void*)__rdtsc();
    }
    for (step = 0; step < 5; step++) {
        if (sum_in_a_leaf(step) != 5.0625 * step + 16.375 || !keeps_flags()) {
            abort();
        }
        MPI_Send(NULL, 0, MPI_INT, MPI_PROC_NULL, (int)(digest % 30011), MPI_COMM_WORLD);
    }
    block = malloc(40);
    MPI_Barrier(MPI_COMM_WORLD);
    int rank = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank); /* LATE */
    printf("%s %ld\n", rank == 0 ? "digest" : "other", digest);
    return MPI_Finalize();
}
#endif
