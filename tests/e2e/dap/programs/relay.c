/* Passes a sum from rank to rank. With an argument, rank 1 crashes, the ranks idle, or they print a lot. */
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

struct parcel {
    int sum;
    double weights[3];
};

static int table[200000];

static int twice(int n)
{
    int doubled = 2 * n; /* twice */
    return doubled;
}

int main(int argc, char **argv)
{
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const char *mode = argc > 1 ? argv[1] : "";
    struct parcel parcel = {0, {0.5, 1.5, 2.5}};
    for (int i = 0; i < 200000; i++) {
        table[i] = 3 * i; /* fill */
    }
    for (int step = 0; step < 3; step++) {
        parcel.sum += twice(step + rank); /* loop */
    }
    int received = 0; /* after loop */
    if (rank > 0) { /* branch */
        MPI_Recv(&received, 1, MPI_INT, rank - 1, 7, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* receive */
    }
    parcel.sum += received; /* add */
    if (rank + 1 < size) { /* added */
        MPI_Send(&parcel.sum, 1, MPI_INT, rank + 1, 7, MPI_COMM_WORLD); /* send */
    } else {
        printf("sum <b>%d</b>\n", parcel.sum); /* print */
        fprintf(stderr, "no line end");
    }
    if (strcmp(mode, "crash") == 0 && rank == 1) {
        size = (int)strlen(argv[argc]); /* crash */
    }
    for (int line = 0; strcmp(mode, "flood") == 0 && line < 20000; line++) {
        printf("%0500d\n", line);
    }
    while (strcmp(mode, "idle") == 0) {
        usleep(1000);
    }
    MPI_Finalize(); /* finalize */
    return strcmp(mode, "fail") == 0 ? 3 : 0;
}
