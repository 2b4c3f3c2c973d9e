/* The ranks of a ring agree on a value in each step. In step 5, rank 6 spoils it, and rank 0 aborts.
   The argument chooses the reduction: min, nan, flag or minloc. */
#include <math.h>
#include <mpi.h>
#include <string.h>
#include <unistd.h>

double dt, proposal;
int anyFailed;
struct {
    double value;
    int rank;
} smallest;

/* It sleeps, so that many ranks can share a core. */
static void await(int count, MPI_Request* requests) {
    MPI_Status statuses[count];
    for (int done = 0; MPI_Testall(count, requests, &done, statuses), !done;) {
        usleep(1000);
    }
}

int main(int argc, char** argv) {
    int rank, size, found;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (int step = 0; dt >= 0 && !anyFailed; ++step) {
        MPI_Request requests[2];
        double edge = step, halo;
        MPI_Irecv(&halo, 1, MPI_DOUBLE, (rank + size - 1) % size, 0, MPI_COMM_WORLD, &requests[0]);
        MPI_Isend(&edge, 1, MPI_DOUBLE, (rank + 1) % size, 0, MPI_COMM_WORLD, &requests[1]);
        await(2, requests);
        proposal = 1 + rank / 64.0;
        if (rank == 6 && step == 5) {
            proposal = strcmp(argv[1], "nan") == 0 ? NAN : -0.5; /* SPOIL */
        }
        if (strcmp(argv[1], "min") == 0) {
            MPI_Allreduce(&proposal, &dt, 1, MPI_DOUBLE, MPI_MIN, MPI_COMM_WORLD);
        } else if (strcmp(argv[1], "nan") == 0) {
            /* The reduction ends an open poll. */
            MPI_Iprobe(MPI_ANY_SOURCE, 1, MPI_COMM_WORLD, &found, MPI_STATUS_IGNORE);
            MPI_Iallreduce(&proposal, &dt, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD, requests);
            await(1, requests);
        } else if (strcmp(argv[1], "flag") == 0) {
            anyFailed = proposal < 0;
            MPI_Allreduce(MPI_IN_PLACE, &anyFailed, 1, MPI_INT, MPI_LOR, MPI_COMM_WORLD);
        } else {
            smallest.value = proposal;
            smallest.rank = rank;
            MPI_Allreduce(MPI_IN_PLACE, &smallest, 1, MPI_DOUBLE_INT, MPI_MINLOC, MPI_COMM_WORLD);
            dt = smallest.value;
        }
    }
    /* A rank that is saved inside the reduction has not logged its buffer. */
    MPI_Request allHaveLeft;
    MPI_Ibarrier(MPI_COMM_WORLD, &allHaveLeft);
    await(1, &allHaveLeft);
    if (rank == 0) {
        MPI_Abort(MPI_COMM_WORLD, 7);
    }
    for (;;) {
        pause();
    }
}
