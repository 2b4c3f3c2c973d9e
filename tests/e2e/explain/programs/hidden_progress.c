// Slow loops that end. Their only progress is in x87 registers, a thread-local variable or a mapping.
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>

static __thread long left = 1L << 50;

static __attribute__((noinline)) void count_down(long* counter) {
    for (char done = 0; !done;) /* NOLINT(bugprone-infinite-loop) */ // the flags are reset, so no register changes
        __asm__ volatile("subq $256, %0; setz %1; cmp %1, %1" : "+m"(*counter), "=q"(done) : : "cc");
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    if (strcmp(argv[1], "x87") == 0) {
        long double h = 1e-13L, sum = 0;
        for (long double x = h / 2; x < 1; x += h) /* NOLINT(bugprone-float-loop-counter,clang-analyzer-security.FloatLoopCounter) */
            sum += 4 / (1 + x * x);
        printf("pi = %.12Lf\n", sum * h);
    } else if (strcmp(argv[1], "thread") == 0) {
        count_down(&left);
    } else {
        long* mapped = mmap(NULL, 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        *mapped = left;
        count_down(mapped);
    }
    return MPI_Finalize();
}
