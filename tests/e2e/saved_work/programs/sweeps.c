/* Each time step sweeps twice, and then sums over the ranks. Usage: sweeps CELLS */
#include <mpi.h>
#include <stdlib.h>

long sweep(int cells, int number);
long share(long sum);

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const int cells = atoi(argv[1]);
    long total = 0;
    for (int step = 0; step < 10; step++) {
        long sum = sweep(cells, 2 * step + 1);
        sum += sweep(cells, 2 * step + 2);
        total += share(sum + rank); /* SHARE */
    }
    MPI_Finalize(); /* LAST */
    return total == 0;
}
