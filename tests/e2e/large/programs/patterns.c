/* Many small messages in one of several patterns. Usage: patterns ring|solver|workers ROUNDS */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

static int rank, size;
static long step;

static void ring(void) {
    long from_left = 0;
    MPI_Request requests[2];
    MPI_Irecv(&from_left, 1, MPI_LONG, (rank + size - 1) % size, 0, MPI_COMM_WORLD, &requests[0]);
    MPI_Isend(&step, 1, MPI_LONG, (rank + 1) % size, 0, MPI_COMM_WORLD, &requests[1]);
    MPI_Waitall(2, requests, MPI_STATUSES_IGNORE);
}

static void solver(void) {
    long sum = 0;
    ring();
    MPI_Allreduce(&step, &sum, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
}

static void workers(void) {
    long task = 0;
    MPI_Status status;
    if (rank != 0) {
        MPI_Send(&step, 1, MPI_LONG, 0, 0, MPI_COMM_WORLD);
        MPI_Recv(&task, 1, MPI_LONG, 0, 0, MPI_COMM_WORLD, &status);
        return;
    }
    for (int i = 1; i < size; i++) {
        MPI_Recv(&task, 1, MPI_LONG, MPI_ANY_SOURCE, 0, MPI_COMM_WORLD, &status);
        MPI_Send(&task, 1, MPI_LONG, status.MPI_SOURCE, 0, MPI_COMM_WORLD);
    }
}

int main(int argc, char** argv) {
    if (argc != 3)
        return 2;
    void (*pattern)(void) = strcmp(argv[1], "solver") == 0 ? solver : workers;
    if (strcmp(argv[1], "ring") == 0) pattern = ring;
    const long rounds = strtol(argv[2], NULL, 10);
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (step = 0; step < rounds; step++) {
        pattern();
    }
    MPI_Finalize();
    return 0;
}
