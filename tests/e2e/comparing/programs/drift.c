/* A ring that passes on four values in each of six steps. The arguments name faults and sources of noise. */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#ifdef OTHER_LINES
#line 1000
#endif

static int wordCount;
static char** words;

static int has(const char* word) {
    for (int i = 1; i < wordCount; ++i) {
        if (strcmp(words[i], word) == 0) {
            return 1;
        }
    }
    return 0;
}

static void sum(double* values, int count) {
    MPI_Allreduce(MPI_IN_PLACE, values, count, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* SUM */
}

int main(int argc, char** argv) {
    int rank, size;
    double u[4], in[4] = {0};
    MPI_Init(&argc, &argv);
    wordCount = argc;
    words = argv;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (int i = 0; i < 4; ++i)
        u[i] = 10 * rank + i;
    const int steps = has("long") ? 250000 : 6;
    for (int step = 0; step < (has("huge") ? 1000000 : steps); ++step) {
        MPI_Request request;
        const int count = has("size") && rank == 2 && step == 2 ? 3 : 4;
        const int tag = has("call") && rank == 2 && step == 4 ? 8 : 7;
        if (has("value") && rank == 1 && step == 3) {
            u[2] += 0.5; /* FAULT */
        }
        if (has("tiny") && rank == 0 && step == 1) {
            u[1] += 0x1p-40;
        }
        if (has("crash") && rank == 1 && step == 4) {
            abort();
        }
        if (has("barrier")) {
            MPI_Barrier(MPI_COMM_WORLD); /* BARRIER */
        }
        MPI_Irecv(in, 4, MPI_DOUBLE, (rank + size - 1) % size, MPI_ANY_TAG, MPI_COMM_WORLD, &request); /* POST */
        MPI_Send(u, count, MPI_DOUBLE, (rank + 1) % size, tag, MPI_COMM_WORLD);                        /* SEND */
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        memcpy(u, in, sizeof u);
        if (has("timed")) { /* a process id differs in every run, as a timing does */
            double both[2] = {getpid(), has("energy") && rank == 2 && step == 4 ? 2 : 1};
            double work = has("work") && rank == 0 && step == 2 ? 3 : 1;
            sum(both, 2);
            sum(&work, 1);
        }
    }
    MPI_Finalize(); /* END */
    return 0;
}
