/* Two ranks. Correct uses of MPI that resemble mistakes. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <unistd.h>

#define WORLD MPI_COMM_WORLD
#define NONE MPI_STATUS_IGNORE

static int rank, peer;

/* The columns interleave, and the interior changes while they travel. */
static void halo(void) {
    double grid[6][6] = {{0}};
    MPI_Datatype column;
    MPI_Request requests[4];
    MPI_Type_vector(6, 1, 6, MPI_DOUBLE, &column);
    MPI_Type_commit(&column);
    MPI_Irecv(&grid[0][0], 1, column, peer, 0, WORLD, &requests[0]);
    MPI_Irecv(&grid[0][5], 1, column, peer, 1, WORLD, &requests[1]);
    MPI_Isend(&grid[0][4], 1, column, peer, 0, WORLD, &requests[2]);
    MPI_Isend(&grid[0][1], 1, column, peer, 1, WORLD, &requests[3]);
    MPI_Type_free(&column);
    grid[2][2] = 1;
    for (int i = 0, index; i < 4; i++) {
        MPI_Waitany(4, requests, &index, NONE);
    }
}

/* Small sends share one request handle, and the program moves the handles around. */
static void shared_handles(void) {
    int first = 1, second = 2, got;
    MPI_Request a, b, swap;
    MPI_Isend(&first, 1, MPI_INT, peer, 1, WORLD, &a);
    MPI_Isend(&second, 1, MPI_INT, peer, 2, WORLD, &b);
    swap = a, a = b, b = swap;
    MPI_Recv(&got, 1, MPI_INT, peer, 2, WORLD, NONE);
    MPI_Wait(&a, NONE);
    second++;
    MPI_Recv(&got, 1, MPI_INT, peer, 1, WORLD, NONE);
    MPI_Wait(&b, NONE);
}

static void special_buffers(void) {
    static char room[1024];
    long value = rank, all[2];
    union { long integer; double real; } packed = {-7}; /* has the bits of a NaN */
    void* detached;
    int size;
    MPI_Aint address;
    MPI_Datatype absolute;
    MPI_Get_address(&value, &address);
    MPI_Type_create_hindexed_block(1, 1, &address, MPI_LONG, &absolute);
    MPI_Type_commit(&absolute);
    MPI_Buffer_attach(room, sizeof room);
    MPI_Bsend(MPI_BOTTOM, 1, absolute, peer, 0, WORLD);
    MPI_Recv(all, 2, MPI_INT64_T, peer, 0, WORLD, NONE);
    MPI_Buffer_detach(&detached, &size);
    MPI_Type_free(&absolute);
    MPI_Gather(&value, 1, MPI_LONG, rank == 0 ? all : NULL, 1, MPI_LONG, 0, WORLD);
    MPI_Allreduce(MPI_IN_PLACE, &value, 1, MPI_LONG, MPI_SUM, WORLD);
    MPI_Send(&value, 100, MPI_LONG, MPI_PROC_NULL, 0, WORLD);
    MPI_Bcast(&packed, 1, MPI_DOUBLE, 0, WORLD);
    MPI_Bcast(NULL, 0, MPI_INT, 0, WORLD);
    if (rank == 0) {
        printf("sum %ld\n", value);
    }
}

static void* send_late(void* unused) {
    usleep(1600000);
    MPI_Send(&rank, 1, MPI_INT, peer, 0, WORLD);
    return unused;
}

int main(int argc, char** argv) {
    int level, got;
    pthread_t helper;
    MPI_Init_thread(&argc, &argv, argc > 1 ? MPI_THREAD_MULTIPLE : MPI_THREAD_SINGLE, &level);
    MPI_Comm_rank(WORLD, &rank);
    peer = 1 - rank;
    if (argc > 1) { /* the main threads wait for each other until the helpers send */
        pthread_create(&helper, NULL, send_late, NULL);
        MPI_Recv(&got, 1, MPI_INT, peer, 0, WORLD, NONE);
        pthread_join(helper, NULL);
    } else {
        usleep(1400000 * rank); /* slow, not deadlocked */
        halo();
        shared_handles();
    }
    special_buffers();
    MPI_Finalize();
    return 0;
}
