/* Usage: ring STEPS CELLS [ODDITY]. Each step depends on the clock, so only a faithful replay
 * repeats `sum`. The oddity happens in step 5. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static long sum, sums[1000], *shared;
static volatile long spins;
static int rank, size, step;

static int extent_in_file(MPI_Datatype type, MPI_Aint* extent, void* state) {
    *extent = 8;
    return type == MPI_DATATYPE_NULL && state != NULL;
}

static void oddity(const char* name) {
    if (strcmp(name, "unlogged") == 0) {
        MPI_Register_datarep("own", MPI_CONVERSION_FN_NULL, MPI_CONVERSION_FN_NULL, extent_in_file, NULL);
    } else if (strcmp(name, "raw") == 0) {
        close((int)syscall(SYS_openat, AT_FDCWD, "raw.txt", O_WRONLY | O_CREAT, 0600));
    } else if (strcmp(name, "shared") == 0) {
        sum += ++*shared;
    } else if (strcmp(name, "environment") == 0) {
        sum += getenv("RING_OTHER") != NULL;
    } else if (strcmp(name, "overrun") == 0) {
        volatile char* block = malloc((size_t)step);
        block[step] = 1; /* NOLINT(clang-analyzer-security.ArrayBound) */ /* OVERRUN */
    } else if (strcmp(name, "crash") == 0 && rank == 1) {
        *(volatile long*)spins = 1; /* CRASH */
    }
    while (strcmp(name, "spin") == 0) {
        spins++;
    }
}

static void exchange(long* cells, int count, MPI_Datatype every_other) {
    MPI_Request request;
    MPI_Irecv(cells + 1, 1, every_other, MPI_ANY_SOURCE, step, MPI_COMM_WORLD, &request);
    MPI_Send(cells, 1, every_other, (rank + 1) % size, step, MPI_COMM_WORLD); /* SEND */
    for (int done = 0; !done;) {
        MPI_Test(&request, &done, MPI_STATUS_IGNORE);
    }
    long total = 0;
#pragma omp parallel for reduction(+ : total)
    for (int i = 0; i < count; i++) {
        total += cells[2 * i + 1];
        cells[2 * i] = (sum + i) % 1000;
    }
    sum += total + (long)(MPI_Wtime() * 1e6) % 1000;
}

int main(int argc, char** argv) {
    const int steps = atoi(argv[1]), count = atoi(argv[2]);
    /* The library does not see this mapping. */
    shared = (long*)syscall(SYS_mmap, NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0);
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    MPI_Datatype every_other;
    MPI_Type_vector(count, 1, 2, MPI_LONG, &every_other);
    MPI_Type_commit(&every_other);
    long* cells = calloc(2 * (size_t)count, sizeof *cells);
    FILE* journal = fopen(rank == 0 ? "steps.txt" : "/dev/null", "w");
    for (step = 0; step < steps; step++) {
        sums[step % 1000] = sum; /* STEP */
        exchange(cells, count, every_other);
        fprintf(journal, "%d\n", step);
        fflush(journal);
        if (step == 5 && argc > 3) {
            oddity(argv[3]);
        }
    }
    printf("rank %d sum %ld\n", rank, sum); /* NOLINT(clang-analyzer-unix.Malloc) */ /* LATE */
    return MPI_Finalize();
}
