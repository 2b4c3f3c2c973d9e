/* Two ranks. Each argument names a mistake to make. A comment gives each line that a finding must name. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define WORLD MPI_COMM_WORLD
#define NONE MPI_STATUS_IGNORE

static int rank, peer;
static int table[8];

static void arguments(void) {
    int x = 0, y = 0;
    MPI_Comm_set_errhandler(WORLD, MPI_ERRORS_RETURN);
    MPI_Comm_set_errhandler(MPI_COMM_SELF, MPI_ERRORS_RETURN);
    MPI_Send(&x, -3, MPI_INT, peer, 0, WORLD);             /* count */
    MPI_Send(&x, 1, MPI_INT, 2, 0, WORLD);                 /* dest */
    MPI_Recv(NULL, 1, MPI_INT, peer, 0, WORLD, NONE);      /* buf */
    MPI_Send(&x, 1, MPI_DATATYPE_NULL, peer, 0, WORLD);    /* datatype */
    MPI_Send(&x, 1, MPI_INT, peer, 0, MPI_COMM_NULL);      /* comm */
    MPI_Bcast(&x, 1, MPI_INT, 5, WORLD);                   /* root */
    MPI_Allreduce(&x, &y, 1, MPI_INT, MPI_OP_NULL, WORLD); /* op */
}

static void receive_into(void* buffer, int count) {
    MPI_Sendrecv(&rank, 1, MPI_INT, peer, 0, buffer, count, MPI_INT, peer, 0, WORLD, NONE); /* callee */
}

static void sizes(void) {
    int local[3];
    float real = 0;
    int* heap = malloc(10 * sizeof *heap);
    receive_into(local, 3);
    receive_into(local, 4);
    MPI_Sendrecv(&rank, 1, MPI_INT, peer, 0, table + 6, 3, MPI_INT, peer, 0, WORLD, NONE); /* static */
    MPI_Sendrecv(&rank, 1, MPI_INT, peer, 0, heap + 8, 3, MPI_INT, peer, 0, WORLD, NONE);  /* heap */
    MPI_Bcast(&real, 1, MPI_INT, 0, WORLD);                                                /* float */
    free(heap);
}

static void post_local(MPI_Request* request) {
    int local[4096] = {0};
    MPI_Isend(local, 1, MPI_INT, peer, 2, WORLD, request); /* returned */
}

static void ownership(void) {
    MPI_Request request;
    MPI_Irecv(table, 4, MPI_INT, peer, 0, WORLD, &request); /* owner */
    MPI_Send(table + 3, 1, MPI_INT, peer, 0, WORLD);        /* overlap */
    MPI_Wait(&request, NONE);

    MPI_Send_init(table, 1, MPI_INT, peer, 1, WORLD, &request);
    MPI_Start(&request); /* start */
    table[0]++;
    MPI_Recv(table + 1, 1, MPI_INT, peer, 1, WORLD, NONE);
    MPI_Wait(&request, NONE); /* wait */
    MPI_Request_free(&request);

    post_local(&request);
    MPI_Recv(table, 1, MPI_INT, peer, 2, WORLD, NONE);
    MPI_Wait(&request, NONE); /* late */
}

static void types(void) {
    struct { int number; float weight; } item = {0, 0};
    int x = 0, y = 0;
    MPI_Datatype pair;
    MPI_Type_create_struct(2, (int[]){1, 1}, (MPI_Aint[]){0, 4}, (MPI_Datatype[]){MPI_INT, MPI_FLOAT}, &pair);
    MPI_Type_commit(&pair); /* commit */
    for (int i = 0; i < 3; i++) {
        if (rank == 0) {
            MPI_Send(&item, 1, i == 1 ? pair : MPI_INT, 1, 0, WORLD); /* pair */
        } else {
            MPI_Recv(table, 2, MPI_INT, 0, 0, WORLD, NONE); /* ints */
        }
    }
    MPI_Allreduce(&x, &y, 1, MPI_INT, rank == 0 ? MPI_SUM : MPI_MAX, WORLD); /* operation */
}

static void leaks(void) {
    MPI_Comm copy;
    for (int i = 0; i < 12; i++) {
        MPI_Comm_dup(WORLD, &copy); /* dup */
    }
    if (rank == 0) {
        MPI_Send(table, 2, MPI_INT, 1, 9, WORLD); /* lost */
    }
}

static void window(void) {
    MPI_Win win;
    void* base;
    MPI_Win_allocate(8, 1, MPI_INFO_NULL, WORLD, &base, &win); /* window */
}

static void* barrier(void* unused) {
    MPI_Barrier(WORLD); /* thread */
    return unused;
}

static void thread(void) {
    pthread_t other;
    pthread_create(&other, NULL, barrier, NULL);
    pthread_join(other, NULL);
}

static void unsafe(void) {
    MPI_Send(&rank, 1, MPI_INT, peer, 0, WORLD); /* unsafe */
    MPI_Recv(table, 1, MPI_INT, peer, 0, WORLD, NONE);
}

static void hang(void) {
    puts("<script>alert('out')</script> & {0} [link](1)");
    fflush(stdout);
    MPI_Recv(table, 1, MPI_INT, peer, 0, WORLD, NONE); /* hang */
}

static void poll(void) {
    for (int found = 0; !found; usleep(1000)) {
        MPI_Iprobe(peer, 0, WORLD, &found, NONE); /* poll */
    }
}

static void finalized(void) {
    MPI_Finalize();
    if (rank == 0) {
        MPI_Barrier(WORLD); /* finalized */
    }
    exit(0);
}

static void fail(void) {
    MPI_Finalize(); /* fail */
    exit(3 * rank);
}

#define MISTAKE(name) if (strcmp(argv[i], #name) == 0) name()

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(WORLD, &rank);
    peer = 1 - rank;
    for (int i = 1; i < argc; i++) {
        MISTAKE(arguments);
        MISTAKE(sizes);
        MISTAKE(ownership);
        MISTAKE(types);
        MISTAKE(leaks);
        MISTAKE(window);
        MISTAKE(thread);
        MISTAKE(unsafe);
        MISTAKE(hang); /* caller */
        MISTAKE(poll);
        MISTAKE(finalized);
        MISTAKE(fail);
    }
    MPI_Finalize();
    return 0;
}
