// Prints an intended infinity. With an argument, a message has the wrong type.
#include <mpi.h>
#include <stdio.h>
int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    double speed = 2, length = 1, viscosity = 0; /* an inviscid run */
    double reynolds = speed * length / viscosity;
    if (rank == 0) printf("Reynolds number = %g\n", reynolds);
    float flux = 1.5f;
    if (rank == 0) MPI_Send(&flux, 1, MPI_FLOAT, 1, 0, MPI_COMM_WORLD);
    if (rank == 1) MPI_Recv(&flux, 1, argc > 1 ? MPI_INT : MPI_FLOAT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Finalize();
    return 0;
}
