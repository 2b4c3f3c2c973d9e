/* Fails as its argument says. Rank 2's message is too long, and comes first unless the environment holds
 * OTHER. */
#include <fcntl.h>
#include <mpi.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

static void receive(const char* how) {
    int value, done = 0;
    MPI_Request request;
    if (strcmp(how, "recv") == 0) {
        MPI_Recv(&value, 1, MPI_INT, MPI_ANY_SOURCE, MPI_ANY_TAG, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        return;
    }
    MPI_Status status;
    MPI_Irecv(&value, 1, MPI_INT, MPI_ANY_SOURCE, MPI_ANY_TAG, MPI_COMM_WORLD, &request);
    while (strcmp(how, "test") == 0 && !done) {
        MPI_Test(&request, &done, MPI_STATUS_IGNORE);
    }
    MPI_Waitall(1, &request, &status);
}

/* The message arrives while rank 0 is between its two calls. */
static void receiveIntoLostBuffer(int rank, int lost) {
    int* buffer = mmap(NULL, 4096, lost && rank == 0 ? PROT_NONE : PROT_READ | PROT_WRITE,
                       MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    MPI_Request request;
    if (rank == 0) {
        MPI_Irecv(buffer, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, &request);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
    } else {
        usleep(500000);
        MPI_Send(buffer, 1, MPI_INT, 0, 0, MPI_COMM_WORLD);
        usleep(500000);
    }
}

int main(int argc, char** argv) {
    int rank, data[2] = {0};
    const int other = getenv("OTHER") != NULL;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (strcmp(argv[1], "code") == 0) {
        MPI_Finalize();
        return other ? 0 : 3;
    }
    if (strcmp(argv[1], "abort") == 0) {
        MPI_Abort(MPI_COMM_WORLD, 7);
    }
    if (strcmp(argv[1], "unprotected") == 0) {
        close(open("/dev/full", O_WRONLY));
        usleep(20000);
        syscall(SYS_write, syscall(SYS_openat, AT_FDCWD, "raw.dat", O_WRONLY | O_CREAT, 0600), "x", 1);
    } else if (strcmp(argv[1], "buffer") == 0) {
        receiveIntoLostBuffer(rank, other);
    } else if (strcmp(argv[1], "count") == 0 && rank == 1) {
        usleep(200000);
        MPI_Send(data, other ? 0 : -1, MPI_INT, 0, 0, MPI_COMM_WORLD);
    } else if (strcmp(argv[1], "count") == 0) {
        MPI_Recv(data, 1, MPI_INT, 1, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    } else if (rank == 0) {
        receive(argv[1]);
    } else if (rank == 2 || other) {
        usleep(rank == 2 && other ? 200000 : 0);
        MPI_Send(data, rank, MPI_INT, 0, rank, MPI_COMM_WORLD);
    } else {
        pause();
    }
    MPI_Finalize();
}
