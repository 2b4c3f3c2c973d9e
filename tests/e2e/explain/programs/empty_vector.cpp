// Rank 0 takes itself for the owner of an element that only rank 1 has, and reads an empty vector.
#include <cstdio>
#include <mpi.h>
#include <vector>
int main(int argc, char** argv) {
    int rank, owner;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    std::vector<int> found(rank, 7);
    int mine = found.empty() ? 0 : rank;
    MPI_Allreduce(&mine, &owner, 1, MPI_INT, MPI_MIN, MPI_COMM_WORLD);
    if (rank == owner) // A
        printf("material %d\n", found[0]);
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize();
}
