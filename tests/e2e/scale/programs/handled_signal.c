/* Rank 2 survives a SIGSEGV, while the others wait for it. */
#include <mpi.h>
#include <signal.h>

static void ignore(int number) {
    (void)number;
}

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    signal(SIGSEGV, ignore);
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 2) {
        raise(SIGSEGV);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    return MPI_Finalize();
}
