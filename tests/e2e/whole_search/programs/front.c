/* A diagonal front of height 5 moves through each rank's cells. Rank 1 gains a quarter far from it in step 4. */
#include <mpi.h>

enum { n = 16 };
double u[n][n];

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 1; step <= 6; step++) {
        for (int i = 0; i <= step; i++) {
            u[i][step - i] = 5;
        }
        if (rank == 1 && step == 4) {
            u[12][9] += 0.25;
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
    return MPI_Finalize();
}
