/* Two ranks on a line, so one neighbour of each is MPI_PROC_NULL. */
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int rank, total = 0;
    MPI_Comm line;
    MPI_Init(&argc, &argv);
    MPI_Cart_create(MPI_COMM_WORLD, 1, (int[]){2}, (int[]){0}, 0, &line);
    MPI_Comm_rank(line, &rank);
    for (int step = 1; step <= 3; step++) {
        const int out[2] = {step, 2 * step};
        int in[2] = {5, 5};
        MPI_Neighbor_alltoall(out, 1, MPI_INT, in, 1, MPI_INT, line);
        total += in[0] + in[1];
    }

    printf("rank %d total %d\n", rank, total);
    MPI_Comm_free(&line);
    return MPI_Finalize();
}
