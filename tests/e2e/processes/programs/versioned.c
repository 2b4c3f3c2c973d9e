/* --version reads the clock often, as a tool with timers does, and exits without MPI_Init.
 * --run COMMAND runs that command instead. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>

static long nanoseconds(void) {
    struct timespec now;
    clock_gettime(CLOCK_REALTIME, &now);
    return now.tv_nsec;
}

int main(int argc, char** argv) {
    if (argc > 1) {
        const int status = argc > 2 ? system(argv[2]) : puts("version 1.0") < 0;
        for (int i = 0; i < 1000; i++) {
            nanoseconds();
        }
        return status != 0;
    }
    const long started = nanoseconds(); /* EARLY */
    int one = 1;
    int sum = 0;
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 10; step++) {
        MPI_Allreduce(&one, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    }
    printf("result %d\nstarted %ld\n", sum, started);
    MPI_Finalize();
    return 0;
}
