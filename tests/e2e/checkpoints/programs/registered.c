/* Usage: registered STEPS verbs|dontfork. Imitates a rank with RDMA: it has a verbs device open, or it excludes
 * its message buffer from forks. At the end it says whether it was forked after MPI_Init. */
#include <dlfcn.h>
#include <fcntl.h>
#include <mpi.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <unistd.h>

enum { PAGE = 4096, COUNT = 32768 };
static long sum, sums[1000];
static int rank, step;

static int is_shared_with_a_fork(const void* page) {
    const int exclusive_bit = 56;
    uint64_t entry = 0;
    pread(open("/proc/self/pagemap", O_RDONLY), &entry, sizeof entry, (off_t)((uintptr_t)page / PAGE * sizeof entry));
    return (entry >> exclusive_bit & 1) == 0;
}

int main(int argc, char** argv) {
    const int verbs = strcmp(argv[2], "verbs") == 0;
    if (verbs && (dlopen("./libibverbs.so.1", RTLD_NOW) == NULL || open("infiniband/uverbs0", O_RDONLY) < 0)) {
        return 2;
    }
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const char* unchanged = memset(aligned_alloc(PAGE, PAGE), 1, PAGE);
    long* buffer = memset(aligned_alloc(PAGE, COUNT * sizeof(long)), 0, COUNT * sizeof(long));
    if (!verbs) {
        madvise(buffer, COUNT * sizeof(long), MADV_DONTFORK);
    }
    for (step = 0; step < atoi(argv[1]); step++) {
        sums[step % 1000] = sum;
        buffer[0] = sum % 1000 + (long)(MPI_Wtime() * 1e6) % 1000; /* FILL */
        MPI_Sendrecv_replace(buffer, COUNT, MPI_LONG, 1 - rank, 0, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        sum += buffer[0] + access(".", F_OK); /* an input that the shadow has to wait for */
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LATE */
    printf("rank %d was %s\n", rank, is_shared_with_a_fork(unchanged) ? "forked" : "never forked");
    return MPI_Finalize();
}
