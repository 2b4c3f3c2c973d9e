/* Moves values between 3 ranks in every way. own[i] of rank r is 100 r + i, so each value names its origin. */
#include <mpi.h>
#include <stddef.h>
#include <stdlib.h>
#include <string.h>

enum { LENGTH = 48 };
static int rank, left, right;
static double* own;
static double strided[12], posted[2][2], persistent[2][2], probed[2], replaced[2], unpacked[6], moved[4];
static double broadcast[4], gathered[6], gatheredv[8], scattered[2], scatteredv[3], everywhere[6];
static double exchanged[6], exchangedv[6], neighbours[4], edges[2], summed[4], scanned[2], shares[3], untouched;
static struct Particle {
    int id;
    double x[2];
} particles[2], arrived[2];

static void messages(MPI_Comm comm) {
    MPI_Datatype third, fourth, particle;
    MPI_Type_vector(4, 1, 3, MPI_DOUBLE, &third);
    MPI_Type_vector(2, 2, 4, MPI_DOUBLE, &fourth);
    MPI_Type_create_struct(2, (int[]){1, 2}, (MPI_Aint[]){0, offsetof(struct Particle, x)}, (MPI_Datatype[]){MPI_INT, MPI_DOUBLE}, &particle);
    MPI_Type_commit(&third);
    MPI_Type_commit(&fourth);
    MPI_Type_commit(&particle);
    MPI_Status statuses[4];
    MPI_Sendrecv(own + 1, 1, third, right, 0, strided, 1, fourth, MPI_ANY_SOURCE, 0, comm, statuses);
    particles[1] = (struct Particle){7 + rank, {0.5, -2}};
    MPI_Sendrecv(particles, 2, particle, right, 1, arrived, 2, particle, left, 1, comm, statuses);
    char text[4] = "a<\n";
    MPI_Bcast(text, 3, MPI_CHAR, 0, comm);
    double all[LENGTH];
    MPI_Allreduce(own, all, LENGTH, MPI_DOUBLE, MPI_MAX, comm);

    MPI_Request requests[4];
    MPI_Irecv(posted[0], 2, MPI_DOUBLE, left, 2, comm, &requests[1]);
    MPI_Irecv(posted[1], 2, MPI_DOUBLE, right, 2, comm, &requests[0]);
    MPI_Isend(own + 2, 2, MPI_DOUBLE, right, 2, comm, &requests[2]);
    MPI_Isend(own + 4, 2, MPI_DOUBLE, left, 2, comm, &requests[3]);
    for (int done = 0; !done;) {
        MPI_Testall(4, requests, &done, statuses);
    }
    MPI_Recv_init(persistent[0], 2, MPI_DOUBLE, left, 3, comm, &requests[0]);
    MPI_Recv_init(persistent[1], 2, MPI_DOUBLE, right, 3, comm, &requests[1]);
    MPI_Send_init(own + 6, 2, MPI_DOUBLE, right, 3, comm, &requests[2]);
    MPI_Send_init(own + 8, 2, MPI_DOUBLE, left, 3, comm, &requests[3]);
    MPI_Startall(4, requests);
    MPI_Waitall(4, requests, statuses);
    MPI_Message message;
    MPI_Isend(own + 10, 2, MPI_DOUBLE, right, 4, comm, requests);
    MPI_Mprobe(left, 4, comm, &message, statuses);
    MPI_Mrecv(probed, 2, MPI_DOUBLE, &message, statuses);
    MPI_Wait(requests, statuses);
    memcpy(replaced, own + 12, (size_t)(rank >= 0) * sizeof replaced);
    MPI_Sendrecv_replace(replaced, 2, MPI_DOUBLE, right, 5, left, 5, comm, statuses);

    char out[64], in[64];
    int position = 0, sender = 0;
    MPI_Pack(&rank, 1, MPI_INT, out, sizeof out, &position, comm);
    MPI_Pack(own + 20, 1, third, out, sizeof out, &position, comm);
    MPI_Sendrecv(out, position, MPI_PACKED, right, 6, in, sizeof in, MPI_PACKED, left, 6, comm, statuses);
    position = 0;
    MPI_Unpack(in, sizeof in, &position, &sender, 1, MPI_INT, comm);
    MPI_Unpack(in, sizeof in, &position, unpacked, 1, fourth, comm);
}

static void collectives(MPI_Comm comm, size_t one) {
    const int counts[3] = {2, 0, 3}, offsets[3] = {5, 0, 1}, pairs[3] = {2, 2, 2}, reversed[3] = {4, 2, 0};
    memcpy(moved, own + 30, 4 * one);
    memmove(moved + 1, moved, 3 * one);
    memcpy(broadcast, moved, 4 * one);
    MPI_Bcast(broadcast, 4, MPI_DOUBLE, 2, comm);
    MPI_Gather(own + 3, 2, MPI_DOUBLE, gathered, 2, MPI_DOUBLE, 0, comm);
    MPI_Request request;
    MPI_Igatherv(own + 5, counts[rank], MPI_DOUBLE, gatheredv, counts, offsets, MPI_DOUBLE, 0, comm, &request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    MPI_Scatter(own, 2, MPI_DOUBLE, scattered, 2, MPI_DOUBLE, 1, comm);
    MPI_Scatterv(own, counts, offsets, MPI_DOUBLE, scatteredv, counts[rank], MPI_DOUBLE, 1, comm);
    memcpy(&everywhere[2L * rank], own + 40, 2 * one);
    MPI_Allgather(MPI_IN_PLACE, 0, MPI_DATATYPE_NULL, everywhere, 2, MPI_DOUBLE, comm);
    MPI_Comm backwards, line, graph;
    MPI_Comm_split(comm, 0, -rank, &backwards);
    MPI_Alltoall(own, 2, MPI_DOUBLE, exchanged, 2, MPI_DOUBLE, backwards);
    MPI_Alltoallv(own, pairs, reversed, MPI_DOUBLE, exchangedv, pairs, reversed, MPI_DOUBLE, comm);
    MPI_Cart_create(comm, 1, (int[]){3}, (int[]){0}, 0, &line);
    memcpy(neighbours, own + 44, 4 * one);
    MPI_Neighbor_alltoall(own, 2, MPI_DOUBLE, neighbours, 2, MPI_DOUBLE, line);
    const int peers[2] = {left, right};
    MPI_Dist_graph_create_adjacent(comm, 2, peers, pairs, 2, peers, pairs, MPI_INFO_NULL, 0, &graph);
    MPI_Neighbor_alltoall(own + 7, 1, MPI_DOUBLE, edges, 1, MPI_DOUBLE, graph);
    memcpy(summed, own, 4 * one);
    MPI_Allreduce(MPI_IN_PLACE, summed, 4, MPI_DOUBLE, MPI_SUM, comm);
    MPI_Scan(own, scanned, 2, MPI_DOUBLE, MPI_SUM, comm);
    MPI_Reduce_scatter(own, shares, counts, MPI_DOUBLE, MPI_SUM, comm);
}

static void finish(double passed) {
    double unset[2];
    unset[0] = passed + untouched;
    MPI_Bcast(unset, 1, MPI_DOUBLE, 0, MPI_COMM_SELF); /* LAST */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm comm;
    MPI_Comm_dup(MPI_COMM_WORLD, &comm);
    MPI_Comm_rank(comm, &rank);
    left = (rank + 2) % 3;
    right = (rank + 1) % 3;
    own = malloc(LENGTH * sizeof *own);
    for (int i = 0; i < LENGTH; ++i) {
        own[i] = 100 * rank + i; /* FILL */
    }
    messages(comm);
    collectives(comm, sizeof *own);
    finish(own[9]); /* PASS */
    return MPI_Finalize();
}
