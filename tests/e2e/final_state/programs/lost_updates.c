/* Two threads lose updates of a counter, so rank 1 waits for ever for the full count. */
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

enum { ITEMS = 400000 };
volatile int done;
int step, waits;

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (step = 0;; ++step) {
        if (rank == 1) {
            done = 0; /* RESET */
#pragma omp parallel for num_threads(2)
            for (int item = 0; item < ITEMS; ++item) {
                const int seen = done;
                if (item % 50000 == 0) usleep(100); /* also on one core, the other thread comes in between */
                done = seen + 1;
            }
            if (done < ITEMS) fprintf(stderr, "step %d: %d done\n", step, done);
            while (done < ITEMS) {
                usleep(1000); /* WAIT */
                ++waits; /* COUNT */
            }
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
}
