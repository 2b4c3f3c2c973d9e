/* usage: loops MODE LENGTH. Long loops over a heap array, output, crashes and threads. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

void* padding;

static long descend(int depth) {
    if (depth == 0) {
        return 1; /* BOTTOM */
    }
    return depth + descend(depth - 1); /* RECURSE */
}

static void fail(const char* mode, double* cells) {
    for (int k = 0; k < 500; ++k) {
        double* cell = k == 321 && strcmp(mode, "crash") == 0 ? NULL : cells; /* CHOOSE */
        *cell = k;                                                            /* CRASH */
        if (k == 123 && strcmp(mode, "abort") == 0) {
            abort(); /* ABORT */
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const int length = atoi(argv[2]);
    MPI_Comm copy;
    MPI_Comm_dup(MPI_COMM_WORLD, &copy); /* MPI allocates only in the live rank */
    if (strcmp(argv[1], "moved") == 0 && syscall(SYS_getpid) != getpid()) {
        padding = malloc(1000); /* only in a past process */
    }
    double* cells = calloc((size_t)length, sizeof *cells);
    cells[1] = -1; /* EARLY */
    long sum = 0;
    for (int turn = 0; turn < 6; ++turn) {
        MPI_Barrier(copy); /* BARRIER */
        for (int i = 2; i < length; ++i) {
            sum += i;                   /* ADD */
            cells[i] = 1000 * turn + i; /* STORE */
        }
        printf("turn %d\n", turn); /* TURN */
        puts("again");             /* AGAIN */
    }
    fprintf(stderr, "depth %ld\n", descend(5)); /* DEPTH */
    fail(argv[1], cells);
    if (strcmp(argv[1], "threads") == 0) {
#pragma omp parallel for num_threads(2) schedule(static)
        for (int i = 0; i < length; ++i) {
            cells[i] = -i; /* PARALLEL */
        }
    }
    fflush(stdout); /* FLUSH */
    free(cells);    /* LAST */
    MPI_Finalize();
    puts("done"); /* DONE */
    return sum == 0;
}
