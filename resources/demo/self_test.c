/* The job of `stopline doctor --self-test`. Its ranks pass a block around a ring, and the last one then crashes.
 * `error` stays 0 as long as a rank has received the right data in every step. */
#include <mpi.h>
#include <stdlib.h>
#include <unistd.h>

enum { STEPS = 600, CELLS = 8192 };

long step, error;
static long out[CELLS], in[CELLS];

void endOfStep(void) {
    usleep(10000);
}

int main(int argc, char** argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (int i = 0; i < CELLS; i++) {
        out[i] = rank + i;
    }
    for (step = 1; step <= STEPS; step++) {
        MPI_Sendrecv(out, CELLS, MPI_LONG, (rank + 1) % size, 0, in, CELLS, MPI_LONG, (rank + size - 1) % size, 0,
                     MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        const long origin = (rank + size - step % size) % size;
        for (int i = 0; i < CELLS; i++) {
            out[i] = in[i] + 1;
            error += out[i] != origin + i + step;
        }
        MPI_Barrier(MPI_COMM_WORLD);
        endOfStep();
    }
    if (rank == size - 1) {
        abort();
    }
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize();
}
