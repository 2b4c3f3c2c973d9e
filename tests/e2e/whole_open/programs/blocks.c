/* Blocks of 20 steps each. The counter of the steps starts again in each block, and `done` counts by tens. */
#include <mpi.h>
#include <unistd.h>

long done;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const int nstep = 20;
    for (int blk = 1; blk <= 8; blk++) {
        for (int stp = 1; stp <= nstep; stp++) {
            done += 10;
            MPI_Barrier(MPI_COMM_WORLD);
            usleep(17000);
        }
    }
    return MPI_Finalize();
}
