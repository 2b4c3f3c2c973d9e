// All ranks repeat the same collectives for ever, because rank 1 makes no progress.
#include <mpi.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int me, size[6] = {3, 4, 2, 5, 1, 2}, next = 0, unfinished = 1;
    MPI_Comm_rank(MPI_COMM_WORLD, &me);
    if (me == 1)
        size[3] = 11;
    while (unfinished) {
        int room = 10;
        while (next < 6 && size[next] <= room)
            room -= size[next++]; /* FAULT: an item above 10 never fits */
        MPI_Barrier(MPI_COMM_WORLD);
        int mine = next < 6;
        MPI_Allreduce(&mine, &unfinished, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    }
    MPI_Finalize();
}
