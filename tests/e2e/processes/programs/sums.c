/* Adds up ROUNDS terms in each of ten steps. Before step 5 it waits until the file "go" exists. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static long total;

static long stepOf(int step, int rounds) {
    long sum = 0;
    for (int i = 0; i < rounds; i++) {
        sum += step + i; /* HOT */
    }
    return sum;
}

static void awaitGo(void) {
    int rank = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0) { /* the tests kill its gdb once it has come here */
        fclose(fopen("waiting", "w"));
    }
    while (access("go", F_OK) != 0) {
        usleep(10000);
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 0; step < 10; step++) {
        long all = 0;
        if (step == 5) {
            awaitGo(); /* WAIT */
        }
        long mine = stepOf(step, atoi(argv[1])); /* STEP */
        MPI_Allreduce(&mine, &all, 1, MPI_LONG, MPI_SUM, MPI_COMM_WORLD);
        total += all;
    }
    printf("total %ld\n", total); /* END */
    MPI_Finalize();
    return 0;
}
