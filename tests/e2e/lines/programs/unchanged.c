/* MPI and a parallel region write the value that a cell already has. */
#include <mpi.h>
#include <stdlib.h>

int main(int argc, char** argv) {
    long zero = 0;
    long* cells = calloc(2, sizeof *cells);
    MPI_Init(&argc, &argv);
    MPI_Allreduce(&zero, cells, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
    MPI_Allreduce(&zero, cells, 1, MPI_LONG, MPI_MAX, MPI_COMM_WORLD);
#pragma omp parallel num_threads(1)
    {
        cells[0] = 0;
    }
    zero = cells[0];
    MPI_Finalize();
    free(cells);
    return (int)zero;
}
