/* usage: steady LINES [SECONDS]. Prints so many lines in each of its later steps, and calls MPI ten times a second.
 * It then works for SECONDS after MPI_Finalize. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 20; ++step) {
        for (int line = 0; step >= 12 && line < atoi(argv[1]); ++line) {
            printf("%1000d\n", step);
        }
        fflush(stdout);
        usleep(100000);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    puts("finished");
    MPI_Finalize();
    if (argc > 2) {
        sleep((unsigned)atoi(argv[2]));
        puts("written");
    }
}
