/* One of each kind of non-blocking collective and one-sided epoch. Two ranks. */
#include <mpi.h>

static void collectives(void) {
    int in[2] = {1, 2};
    int out[2];
    int value = 0;
    MPI_Request requests[2];
    MPI_Comm copy;
    MPI_Iallreduce(in, out, 2, MPI_INT, MPI_SUM, MPI_COMM_WORLD, &requests[0]);
    MPI_Ibcast(&value, 1, MPI_INT, 1, MPI_COMM_WORLD, &requests[1]);
    MPI_Wait(&requests[1], MPI_STATUS_IGNORE);
    MPI_Wait(&requests[0], MPI_STATUS_IGNORE);
    MPI_Comm_idup(MPI_COMM_WORLD, &copy, &requests[0]);
    MPI_Wait(&requests[0], MPI_STATUS_IGNORE);
}

static void epochs(int other) {
    int data[3] = {0};
    int* memory;
    MPI_Win window;
    MPI_Win_allocate(sizeof data, sizeof(int), MPI_INFO_NULL, MPI_COMM_WORLD, (void*)&memory, &window);
    MPI_Win_fence(0, window);
    MPI_Put(data, 3, MPI_INT, other, 0, 3, MPI_INT, window);
    MPI_Put(data, 3, MPI_INT, MPI_PROC_NULL, 0, 3, MPI_INT, window);
    MPI_Win_fence(MPI_MODE_NOSUCCEED, window);

    MPI_Group world;
    MPI_Group peer;
    MPI_Comm_group(MPI_COMM_WORLD, &world);
    MPI_Group_incl(world, 1, &other, &peer);
    MPI_Win_post(peer, 0, window);
    MPI_Win_start(peer, 0, window);
    MPI_Accumulate(data, 1, MPI_INT, other, 0, 1, MPI_INT, MPI_SUM, window);
    MPI_Win_complete(window);
    MPI_Win_wait(window);
    MPI_Barrier(MPI_COMM_WORLD);

    MPI_Request request;
    MPI_Win_lock(MPI_LOCK_EXCLUSIVE, other, 0, window);
    MPI_Rget(data, 2, MPI_INT, other, 0, 2, MPI_INT, window, &request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    MPI_Win_unlock(other, window);

    MPI_Win_lock_all(0, window);
    MPI_Compare_and_swap(&data[0], &data[1], &data[2], MPI_INT, other, 0, window);
    MPI_Win_flush_local(other, window);
    MPI_Win_sync(window);
    MPI_Win_unlock_all(window);
    MPI_Win_free(&window);
}

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    collectives();
    epochs(1 - rank);
    MPI_Finalize();
    return 0;
}
