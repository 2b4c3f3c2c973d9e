// A skipped branch has input or output before its send. Argument: none, print, time or log.
#include <mpi.h>
#include <stdio.h>
static FILE* journal;
static double stamp;
static void prepare(char mode) {
    if (mode == 'p')
        puts("sending"), fflush(stdout);
    if (mode == 't')
        stamp = MPI_Wtime();
    if (mode == 'l')
        fputs("sending\n", journal), fflush(journal);
}
int main(int argc, char** argv) {
    int rank, value = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    journal = fopen("sends.log", "a");
    for (int step = 0; step < 3; ++step) {
        if (rank == 0) {
            MPI_Recv(&value, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        } else if (step < 2) {
            prepare(argv[1][0]);
            MPI_Send(&value, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
        }
    }
    return MPI_Finalize();
}
