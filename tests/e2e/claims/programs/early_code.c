/* The fault is in code that runs before MPI_Init. */
#include <mpi.h>
int blocks = 4;
void read_options(int argc) {
    blocks = argc - 1; /* SET */
}
int main(int argc, char** argv) {
    read_options(argc);
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    int cells = 100 / blocks;
    MPI_Finalize();
    return cells;
}
