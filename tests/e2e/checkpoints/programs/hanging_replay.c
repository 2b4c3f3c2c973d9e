/* The ranks hand numbers over through a flag in a shared window, which a replay waits for in vain. */
#include <mpi.h>
#include <semaphore.h>
#include <stdatomic.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

struct box {
    atomic_int turn;
    int value;
};

static int hand_over(int rank) {
    int unit, sum = 0;
    MPI_Aint size;
    MPI_Win window;
    struct box* box;
    MPI_Win_allocate_shared(rank == 0 ? sizeof *box : 0, 1, MPI_INFO_NULL, MPI_COMM_WORLD, &box, &window);
    MPI_Win_shared_query(window, 0, &size, &unit, &box);
    if (rank == 0) {
        box->turn = 1;
    }
    MPI_Barrier(MPI_COMM_WORLD);
    for (int i = 1; i <= 3; ++i) {
        while (box->turn != rank) usleep(20000); /* POLL */
        if (rank == 1) {
            box->value = i;
        }
        sum += box->value;
        box->turn = 1 - rank;
    }
    MPI_Win_free(&window);
    return sum;
}

static void wait_in_replay(void) {
    sem_t never;
    sem_init(&never, 0, 0);
    if (getenv("HANG") != NULL) {
        sem_wait(&never); /* WAIT */
    }
}

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    wait_in_replay();
    const int sum = hand_over(rank);
    MPI_Barrier(MPI_COMM_WORLD);
    printf("sum %d\n", sum);
    return MPI_Finalize();
}
