/* Two ranks on a 1 x 2 x 1 grid, so five of the six neighbours are MPI_PROC_NULL. Their faces hold NaNs. */
#include <math.h>
#include <mpi.h>

enum { SIDES = 6, FACE = 10000 };
static double out[SIDES][FACE], in[SIDES][FACE], gathered[SIDES][FACE], listed[SIDES][FACE];

int main(int argc, char** argv) {
    int rank, counts[SIDES], offsets[SIDES];
    MPI_Comm box;
    MPI_Request request;
    MPI_Init(&argc, &argv);
    MPI_Cart_create(MPI_COMM_WORLD, 3, (int[]){1, 2, 1}, (int[]){0, 0, 0}, 0, &box);
    MPI_Comm_rank(box, &rank);
    const int shared = 3 - rank;
    for (int side = 0; side < SIDES; side++) {
        counts[side] = side == 0 ? 0 : FACE;
        offsets[side] = side * FACE;
        for (int i = 0; i < FACE; i++) {
            out[side][i] = side == shared ? 100 * rank + i : NAN; /* FILL */
            in[side][i] = -1;                                     /* BORDER */
        }
    }
    MPI_Neighbor_alltoall(out, FACE, MPI_DOUBLE, in, FACE, MPI_DOUBLE, box);
    MPI_Neighbor_allgather(out[shared], FACE, MPI_DOUBLE, gathered, FACE, MPI_DOUBLE, box);
    MPI_Ineighbor_alltoallv(out, counts, offsets, MPI_DOUBLE, listed, counts, offsets, MPI_DOUBLE, box, &request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    MPI_Comm_free(&box); /* END */
    return MPI_Finalize();
}
