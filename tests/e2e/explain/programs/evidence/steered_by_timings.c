// Slow clocks make the ranks agree on further calls, and leaping ones make each rank report its progress.
#include <mpi.h>
#include <stdio.h>
#include <time.h>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double least = 1e9, start = MPI_Wtime();
    for (int i = 0; i < 20; i++) {
        double before = MPI_Wtime(), took = MPI_Wtime() - before;
        least = took < least ? took : least;
    }
    MPI_Allreduce(MPI_IN_PLACE, &least, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
    if (least > 1e-4 || MPI_Wtime() - start > 60)
        MPI_Barrier(MPI_COMM_WORLD);
    printf("total %.9f\n", MPI_Wtime() - start);
    MPI_Finalize();
}
