/* The optimiser gives both calls one instruction, and loads their common arguments just before it. */
#include <mpi.h>
#include <string.h>

struct World {
    int rank, size;
};
int cells;

__attribute__((noipa)) void generate(int *result, const char *name, int rank, int size, int isDense) {
    *result = 64 * size;
    if (isDense || rank < 0) {
        MPI_Barrier(MPI_COMM_SELF);
    }
}

int main(int argc, char **argv) {
    struct World world;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &world.rank);
    MPI_Comm_size(MPI_COMM_WORLD, &world.size);
    if (strcmp(argv[1], "sparse") == 0) {
        generate(&cells, argv[0], world.rank, world.size, 0); /* SPARSE */
    } else if (strcmp(argv[1], "dense") == 0) {
        generate(&cells, argv[0], world.rank, world.size, 1); /* DENSE */
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return 0;
}
