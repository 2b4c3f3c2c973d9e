/* Rank 0 reads its window before the closing fence. With an argument, the window comes from MPI_Win_create. */
#include <mpi.h>
#include <unistd.h>
double seen[6], own, own_copy;
int main(int argc, char** argv) {
    int rank;
    double* ghost = &own;
    MPI_Win window;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (argc > 1) MPI_Win_create(ghost, 8, 8, MPI_INFO_NULL, MPI_COMM_WORLD, &window);
    else MPI_Win_allocate(8, 8, MPI_INFO_NULL, MPI_COMM_WORLD, &ghost, &window);
    ghost[0] = 0;
    for (int step = 1; step <= 6; step++) {
        double edge = step;
        MPI_Win_fence(0, window);
        if (rank == 1) usleep(20000); /* until rank 0 has left the fence */
        if (rank == 1) MPI_Put(&edge, 1, MPI_DOUBLE, 0, 0, 1, MPI_DOUBLE, window);
        else usleep(100000); /* the interior */
#ifndef CORRECT
        seen[step - 1] = ghost[0]; /* USE */
#endif
        MPI_Win_fence(0, window);
        own_copy = ghost[0]; /* AFTER */
    }
    MPI_Win_free(&window); /* LAST */
    MPI_Finalize();
}
