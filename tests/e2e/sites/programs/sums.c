/* Usage: sums [MODE]. Each mode adds one thing that a site's software does. */
#define _GNU_SOURCE
#include <fcntl.h>
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

static int rank, size, step, total;

/* As stdio does since glibc 2.42, without a function that could be wrapped. */
static void ask_for_terminal(void) {
    const long tcgets2 = 0x802c542a;
    char settings[64];
    const int null = open("/dev/null", O_WRONLY);
    syscall(SYS_ioctl, null, tcgets2, settings);
    close(null);
}

/* As libgomp does. */
static int processors(void) {
    cpu_set_t set;
    pthread_getaffinity_np(pthread_self(), sizeof set, &set);
    return CPU_COUNT(&set);
}

static void mismatch(void) {
    float real = 0;
    if (rank == 0) {
        MPI_Send(&step, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
    } else if (rank == 1) {
        MPI_Recv(&real, 1, MPI_FLOAT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* RECEIVE */
    }
}

int main(int argc, char** argv) {
    const char* mode = argc > 1 ? argv[1] : "";
    int own[1] = {0};
    int* value = own;
    int cores = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    if (strcmp(mode, "lent") == 0) {
        MPI_Alloc_mem(sizeof *value, MPI_INFO_NULL, &value);
    }
    for (step = 0; step < 3; step++) {
        int sum = 0;
        if (strcmp(mode, "terminal") == 0) {
            ask_for_terminal();
        }
        cores = processors();
        *value = step + 1; /* VALUE */
        MPI_Allreduce(value, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD); /* REDUCE */
        total += sum;
    }
    if (strcmp(mode, "mismatch") == 0) {
        mismatch();
    }
    if (strcmp(mode, "file") == 0 && rank == 0) {
        FILE* file = fopen("totals.txt", "a");
        fprintf(file, "%d\n", total);
        fclose(file);
    }
    printf("result: rank %d of %d, total %d\n", rank, size, total); /* PRINT */
    MPI_Finalize();
    return cores > 0 ? 0 : 1;
}
