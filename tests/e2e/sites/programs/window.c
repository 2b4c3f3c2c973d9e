/* Large messages go straight into the agent's log file, and the ranks of a window share a file. */
#include <mpi.h>
#include <stdio.h>

enum { COUNT = 1 << 20 };
static int rank, step, sum, large[COUNT];

int main(int argc, char** argv) {
    int* shared = NULL;
    MPI_Win window;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Win_allocate(sizeof *shared, sizeof *shared, MPI_INFO_NULL, MPI_COMM_WORLD, &shared, &window);
    for (step = 0; step < 3; step++) {
        large[COUNT - 1] = step + 1;
        MPI_Sendrecv_replace(large, COUNT, MPI_INT, 1 - rank, 0, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Win_fence(0, window);
        MPI_Put(&large[COUNT - 1], 1, MPI_INT, 1 - rank, 0, 1, MPI_INT, window);
        MPI_Win_fence(0, window);
        sum += *shared;
    }
    printf("result: %d\n", sum); /* PRINT */
    MPI_Win_free(&window);
    return MPI_Finalize();
}
