/* forms FORM [bad]: three ranks move eight values in one of many ways. With `bad`, element 5 of rank 1 is wrong. */
#include <mpi.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define WORLD MPI_COMM_WORLD
#define IS(name) (strcmp(argv[1], name) == 0)

enum { kLarge = 300000 };

struct Particle {
    char kind;
    double position;
};

static double data[kLarge], in[24];

int main(int argc, char** argv) {
    int rank;
    MPI_Request requests[2];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(WORLD, &rank);
    const int bad = argc > 2, next = (rank + 1) % 3, previous = (rank + 2) % 3;
    const int wrong = IS("large") ? kLarge - 5 : 5;
    for (int i = 0; i < kLarge; ++i) {
        data[i] = 100 * rank + i;
    }
    if (bad && rank == 1) {
        data[wrong] += 0.5; /* FAULT */
    }
    if (IS("large")) {
        MPI_Sendrecv_replace(data, kLarge, MPI_DOUBLE, next, 0, previous, 0, WORLD, MPI_STATUS_IGNORE);
    } else if (IS("persistent")) {
        MPI_Recv_init(in, 8, MPI_DOUBLE, previous, 0, WORLD, &requests[0]);
        MPI_Send_init(data, 8, MPI_DOUBLE, next, 0, WORLD, &requests[1]);
        for (int turn = 0; turn < 2; ++turn) {
            MPI_Startall(2, requests);
            MPI_Waitall(2, requests, MPI_STATUSES_IGNORE);
        }
        MPI_Request_free(&requests[0]);
        MPI_Request_free(&requests[1]);
    } else if (IS("wildcard") && rank == 0) { /* the bad run serves the ranks in the other order */
        for (int turn = 0; turn < 2; ++turn) {
            MPI_Status status;
            MPI_Probe(MPI_ANY_SOURCE, 0, WORLD, &status);
            MPI_Recv(in, 8, MPI_DOUBLE, status.MPI_SOURCE, 0, WORLD, MPI_STATUS_IGNORE);
            MPI_Send(data, 8, MPI_DOUBLE, status.MPI_SOURCE, 1, WORLD);
        }
    } else if (IS("wildcard")) {
        usleep(rank == 1 + bad ? 0 : 300000);
        MPI_Sendrecv(data, 8, MPI_DOUBLE, 0, 0, in, 8, MPI_DOUBLE, 0, 1, WORLD, MPI_STATUS_IGNORE);
    } else if (IS("overtaking")) { /* the bad run completes its receives in the other order */
        MPI_Irecv(in, 4, MPI_DOUBLE, previous, 0, WORLD, &requests[0]);
        MPI_Irecv(in + 4, 8, MPI_DOUBLE, previous, 0, WORLD, &requests[1]);
        MPI_Send(data, 4, MPI_DOUBLE, next, 0, WORLD);
        MPI_Send(data, 8, MPI_DOUBLE, next, 0, WORLD);
        MPI_Wait(&requests[bad], MPI_STATUS_IGNORE);
        MPI_Wait(&requests[!bad], MPI_STATUS_IGNORE);
    } else if (IS("struct") || IS("bytes")) {
        struct Particle out[8], got[8];
        MPI_Datatype type;
        const MPI_Aint offsets[] = {0, offsetof(struct Particle, position)};
        MPI_Type_create_struct(2, (int[]){1, 1}, offsets, (MPI_Datatype[]){MPI_CHAR, MPI_DOUBLE}, &type);
        MPI_Type_commit(&type);
        memset(out, bad ? 0xa5 : 0, sizeof out);
        for (int i = 0; i < 8; ++i) {
            out[i].kind = 'p';
            out[i].position = data[i];
        }
        const int count = IS("bytes") ? (int)sizeof out : 8;
        const MPI_Datatype used = IS("bytes") ? MPI_BYTE : type;
        MPI_Sendrecv(out, count, used, next, 0, got, count, used, previous, 0, WORLD, MPI_STATUS_IGNORE);
        MPI_Type_free(&type);
    } else if (IS("longdouble")) {
        long double out[8], got[8];
        memset(out, bad ? 0xa5 : 0, sizeof out);
        for (int i = 0; i < 8; ++i) {
            out[i] = data[i];
        }
        MPI_Sendrecv(out, 8, MPI_LONG_DOUBLE, next, 0, got, 8, MPI_LONG_DOUBLE, previous, 0, WORLD,
                     MPI_STATUS_IGNORE);
    } else if (IS("bcast")) {
        MPI_Bcast(data, 8, MPI_DOUBLE, 1, WORLD);
    } else if (IS("gather")) {
        MPI_Gather(data, 8, MPI_DOUBLE, in, 8, MPI_DOUBLE, 2, WORLD);
    } else if (IS("gatherv")) {
        const int counts[] = {0, 8, 3}, offsets[] = {0, 3, 0};
        MPI_Gatherv(data, counts[rank], MPI_DOUBLE, in, counts, offsets, MPI_DOUBLE, 0, WORLD);
    } else if (IS("allgather")) {
        memcpy(in + 8 * rank, data, 8 * sizeof *data);
        MPI_Allgather(MPI_IN_PLACE, 0, MPI_DATATYPE_NULL, in, 8, MPI_DOUBLE, WORLD);
    } else if (IS("scatter")) {
        MPI_Scatter(data, 2, MPI_DOUBLE, in, 2, MPI_DOUBLE, 1, WORLD);
    } else if (IS("alltoall")) {
        MPI_Alltoall(data, 2, MPI_DOUBLE, in, 2, MPI_DOUBLE, WORLD);
    } else if (IS("iallreduce")) {
        MPI_Iallreduce(data, in, 8, MPI_DOUBLE, MPI_SUM, WORLD, &requests[0]);
        MPI_Wait(&requests[0], MPI_STATUS_IGNORE);
    } else if (IS("maximum")) {
        MPI_Reduce(data + 5, in, 1, MPI_DOUBLE, MPI_MAX, 0, WORLD);
    } else if (IS("put")) {
        MPI_Win window;
        MPI_Win_create(in, sizeof in, sizeof *in, MPI_INFO_NULL, WORLD, &window);
        MPI_Win_fence(0, window);
        MPI_Put(data + 5, 1, MPI_DOUBLE, next, 0, 1, MPI_DOUBLE, window);
        MPI_Win_fence(0, window);
        MPI_Win_free(&window);
    }
    MPI_Finalize();
    return 0;
}
