/* Usage: hungry MIB CALLS. Makes many calls and some large reductions, and then allocates so much memory. It prints how
 * much it could have had. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/resource.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    long sum = 0, pages = 0;
    for (long step = 0; step < atol(argv[2]); step++) {
        long value = step;
        MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
        sum += value; /* STEP */
    }
    for (MPI_Aint mib = 40; mib <= 160; mib *= 2) { /* MPI's own allocations */
        void* memory = NULL;
        MPI_Alloc_mem(mib << 20, MPI_INFO_NULL, &memory);
        MPI_Free_mem(memory);
    }
    free(malloc(1 << 20)); /* libc maps such a block */
    struct rlimit limit;
    getrlimit(RLIMIT_AS, &limit);
    fscanf(fopen("/proc/self/statm", "r"), "%ld", &pages);
    printf("room: %ld MiB\n", (long)(limit.rlim_cur >> 20) - (pages >> 8));
    printf("result: sum %ld, %s\n", sum, malloc(atol(argv[1]) << 20) != NULL ? "allocated" : "no memory"); /* NOLINT(clang-analyzer-unix.Malloc) */
    return MPI_Finalize(); /* END */
}
