/* So many calls that gdb would need several minutes to look at each. */
#include <mpi.h>
#include <stdio.h>

static int step;

int main(int argc, char** argv) {
    long sum = 0;
    MPI_Init(&argc, &argv);
    for (step = 0; step < 200000; step++) {
        const int tag = step % 50000 == 49999 ? 7 : 1;
        int received = 0;
        MPI_Send(&step, 1, MPI_INT, step < 120000 ? MPI_PROC_NULL : 0, tag, MPI_COMM_SELF);
        MPI_Sendrecv(&step, 1, MPI_INT, MPI_PROC_NULL, 2, &received, 1, MPI_INT, step < 120000 ? MPI_PROC_NULL : 0, tag,
                     MPI_COMM_SELF, MPI_STATUS_IGNORE);
        sum += received;
    }
    printf("sum %ld\n", sum); /* END */
    return MPI_Finalize();
}
