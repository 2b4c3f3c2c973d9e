/* Usage: relay STEPS MIB [file]. Two ranks exchange large messages, and rewrite MIB of memory in each step. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { COUNT = 65536, PAGE = 4096 };

static int rank, step;
static long total;

static int read_count(void) {
    int count = -1;
    FILE* file = fopen("count.txt", "r");
    if (file == NULL || fscanf(file, "%d", &count) != 1) {
        MPI_Abort(MPI_COMM_WORLD, 2);
    }
    fclose(file);
    return count;
}

static void write_number(const char* name, const char* mode, long number) {
    FILE* file = fopen(name, mode);
    if (file == NULL || fprintf(file, "%ld\n", number) < 0 || fclose(file) != 0) {
        MPI_Abort(MPI_COMM_WORLD, 3);
    }
}

/* Repeating a step on the real files would add a line to one, and count twice in the other. */
static void write_files(void) {
    if (rank == 0) {
        write_number("totals.txt", "a", total);
    } else {
        write_number("count.new", "w", read_count() + 1);
        if (rename("count.new", "count.txt") != 0) {
            MPI_Abort(MPI_COMM_WORLD, 4);
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const int steps = atoi(argv[1]);
    const size_t bytes = (size_t)atoi(argv[2]) << 20;
    char* field = calloc(bytes + 1, 1);
    int* sent = calloc(COUNT, sizeof *sent);
    int* received = calloc(COUNT, sizeof *received);
    for (step = 0; step < steps; step++) {
        for (size_t i = 0; i <= bytes; i += PAGE) {
            field[i]++;
        }
        sent[COUNT - 1] = 100 * (rank + 1) + step; /* FILL */
        MPI_Sendrecv(sent, COUNT, MPI_INT, 1 - rank, 0, received, COUNT, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD,
                     MPI_STATUS_IGNORE);
        total += received[COUNT - 1]; /* ADD */
        if (argc > 3) {
            write_files();
        }
    }
    printf("result: rank %d, total %ld, field %d\n", rank, total, field[bytes]); /* NOLINT(clang-analyzer-unix.Malloc) */ /* PRINT */
    MPI_Finalize();
    return 0;
}
