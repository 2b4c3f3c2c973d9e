// A nest of loops between two MPI calls.
#include <mpi.h>

int table[4][5];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int row = 0; row < 4; ++row) {
        for (int column = 0; column < 5; ++column) {
            table[row][column] = 10 * row + column + argc;
        }
    }
    MPI_Finalize(); /* LAST */
    return 0;
}
