/* Usage: big MEGABYTES STEPS KILOBYTES [MILLISECONDS]. Each step receives the kilobytes. It rewrites all the
 * megabytes, or else computes for that time. With a negative one, it rewrites them for so much processor time. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static int step;

static void compute(double seconds) {
    for (const double end = MPI_Wtime() + seconds; MPI_Wtime() < end;) {
        for (volatile int i = 0; i < 100000; i++) {
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const size_t bytes = (size_t)atol(argv[1]) << 20;
    const int steps = atoi(argv[2]), received = atoi(argv[3]) << 10;
    unsigned char* table = malloc(bytes);
    for (step = 0; step < steps; step++) {
        if (argc > 4 && atoi(argv[4]) < 0) {
            for (const clock_t end = clock() - atoi(argv[4]) * (CLOCKS_PER_SEC / 1000); clock() < end;) {
                memset(table, step + 1, bytes);
            }
        } else if (step > 0 && argc > 4) {
            compute(atof(argv[4]) / 1000);
        } else {
            memset(table, step + 1, bytes);
        }
        MPI_Allreduce(MPI_IN_PLACE, table, received, MPI_BYTE, MPI_BOR, MPI_COMM_WORLD);
    }
    printf("finished %d steps\n", step); /* NOLINT(clang-analyzer-unix.Malloc) */ /* LATE */
    return MPI_Finalize();
}
