/* Five of each rank's six neighbours are MPI_PROC_NULL. */
#include <mpi.h>
enum { FACE = 1000 };
static double out[6][FACE], in[6][FACE];

int main(int argc, char **argv)
{
    MPI_Init(&argc, &argv);
    MPI_Comm box;
    MPI_Cart_create(MPI_COMM_WORLD, 3, (int[]){2, 1, 1}, (int[]){0, 0, 0}, 0, &box);
    for (int step = 0; step < 5000; step++) {
        for (int side = 0; side < 6; side++)
            for (int i = 0; i < FACE; i++)
                in[side][i] = out[side][i] = (step + 1.0) / (i + side + 3);
        MPI_Neighbor_alltoall(out, FACE, MPI_DOUBLE, in, FACE, MPI_DOUBLE, box);
    }
    MPI_Comm_free(&box);
    MPI_Finalize();
}
