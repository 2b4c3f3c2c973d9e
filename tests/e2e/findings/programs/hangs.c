/* The argument names a way to hang. A comment marks each line that a finding must name. */
#include <mpi.h>
#include <string.h>
#include <time.h>

#define WORLD MPI_COMM_WORLD
#define NONE MPI_STATUS_IGNORE

static int rank, value;

/* Three ranks. Rank 1 enters a collective before it sends, while rank 2 spins for the message. */
static void spin(void) {
    if (rank == 2) {
        MPI_Request request;
        MPI_Irecv(&value, 1, MPI_INT, 1, 5, WORLD, &request);
        for (int done = 0; !done;) {
            MPI_Test(&request, &done, NONE); /* test */
        }
    }
    MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_INT, MPI_SUM, WORLD); /* allreduce */
}

static void probes(void) {
    if (rank == 0) {
        MPI_Send(&value, 1, MPI_INT, 1, 4, WORLD); /* other_tag */
    }
    for (int found = 0; !found;) {
        MPI_Iprobe(1 - rank, 3, WORLD, &found, NONE); /* probe */
    }
}

/* Correct: rank 0 computes for seven seconds and polls in between, while rank 1 waits. */
static void works(void) {
    for (const time_t end = time(NULL) + 7; rank == 0 && time(NULL) < end;) {
        int found;
        for (volatile int i = 0; i < 100000; i++) {
        }
        MPI_Iprobe(1, 0, WORLD, &found, NONE);
    }
    MPI_Barrier(WORLD);
}

static void ibarrier(void) {
    MPI_Request request = MPI_REQUEST_NULL;
    if (rank == 0) {
        MPI_Barrier(WORLD); /* blocking */
    } else {
        MPI_Ibarrier(WORLD, &request); /* nonblocking */
    }
    MPI_Barrier(WORLD);
    MPI_Wait(&request, NONE);
}

static void communicators(void) {
    MPI_Comm copy;
    MPI_Comm_dup(WORLD, &copy);
    MPI_Barrier(rank == 0 ? WORLD : copy); /* barrier */
}

static void unstarted_send(void) {
    MPI_Request request;
    if (rank == 0) {
        MPI_Send_init(&value, 1, MPI_INT, 1, 1, WORLD, &request); /* send_init */
        MPI_Wait(&request, NONE);
    } else {
        MPI_Recv(&value, 1, MPI_INT, 0, 1, WORLD, NONE); /* receive */
    }
}

static void persistent_receive(int tag, int starts) {
    MPI_Request request;
    if (rank == 0) {
        MPI_Ssend(&value, 1, MPI_INT, 1, 1, WORLD); /* ssend */
    } else {
        MPI_Recv_init(&value, 1, MPI_INT, 0, tag, WORLD, &request); /* recv_init */
        MPI_Startall(starts, &request);
        MPI_Wait(&request, NONE);
    }
}

static void unstarted_receive(void) {
    persistent_receive(1, 0);
}

static void persistent_tag(void) {
    persistent_receive(2, 1);
}

/* The send counts also serve as receive counts, so the totals agree. */
static void same_counts(void) {
    int counts[2] = {rank, 0}, at[2] = {0, 0}, received;
    MPI_Alltoallv(&value, counts, at, MPI_INT, &received, counts, at, MPI_INT, WORLD); /* counts */
}

#define HANG(name) if (strcmp(argv[1], #name) == 0) name()

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(WORLD, &rank);
    HANG(spin);
    HANG(probes);
    HANG(works);
    HANG(ibarrier);
    HANG(communicators);
    HANG(unstarted_send);
    HANG(unstarted_receive);
    HANG(persistent_tag);
    HANG(same_counts);
    MPI_Finalize();
    return 0;
}
