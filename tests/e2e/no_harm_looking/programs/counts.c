/* Prints variables that no command of the test may change. */
#include <mpi.h>
#include <stdio.h>

#define NEXT (calls++)
#define AFTER_NEXT (NEXT + 1)

int calls = 10;
int table[20];

static void work(int turn) {
    table[turn] = turn; /* WORK */
}

int main(int argc, char **argv) {
    int wanted = 0;
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD); /* START */
    for (int turn = 0; turn < 3; turn++) {
        work(turn);
    }
    printf("calls %d wanted %d\n", calls, wanted); /* END */
    MPI_Finalize();
    return 0;
}
