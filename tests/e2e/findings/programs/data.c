/* Two ranks. Each argument names a mistake to make. A comment marks each line that a finding must name. */
#include <limits.h>
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#define WORLD MPI_COMM_WORLD
#define NONE MPI_STATUS_IGNORE

static int rank, peer;

struct grid {
    int size;
    long* cells;
};

static void pointers(void) {
    double* weights = calloc(4, sizeof *weights);
    struct grid* grid = malloc(sizeof *grid);
    grid->cells = calloc(4, sizeof *grid->cells);
    MPI_Allreduce(MPI_IN_PLACE, weights, 4, MPI_FLOAT, MPI_SUM, WORLD); /* pointer */
    MPI_Bcast(grid->cells + 1, 2, MPI_INT, 0, WORLD);                   /* member */
    MPI_Bcast(weights, 4, MPI_DOUBLE, 0, WORLD);
    free(grid->cells);
    free(grid);
    free(weights);
}

static void lists(void) {
    int ones[2] = {1, 1}, at[2] = {0, 1}, sent[4] = {0}, received[8];
    float reals[2];
    MPI_Alltoallv(sent, ones, at, MPI_INT, reals, ones, at, MPI_FLOAT, WORLD); /* alltoallv */

    int counts[2] = {4, 3}, too_close[2] = {0, 3};
    MPI_Gatherv(sent, counts[rank], MPI_INT, received, counts, too_close, MPI_INT, 0, WORLD); /* gatherv */

    int apart[2] = {0, 4};
    MPI_Gatherv(sent, rank == 0 ? 4 : 2, MPI_INT, received, counts, apart, MPI_INT, 0, WORLD); /* fewer */
}

/* The two buffers share only the last but one of twelve blocks. */
static void indexed(void) {
    int values[400] = {0}, at[12];
    MPI_Datatype type;
    MPI_Request request;
    for (int i = 0; i < 12; i++) {
        at[i] = 2 * i * i;
    }
    MPI_Type_create_indexed_block(12, 1, at, MPI_INT, &type);
    MPI_Type_commit(&type);
    MPI_Sendrecv(values, 1, type, peer, 0, values + 38, 1, type, peer, 0, WORLD, NONE); /* indexed */
    MPI_Sendrecv(values, 1, type, peer, 0, values + 1, 1, type, peer, 0, WORLD, NONE);

    MPI_Isend(values, 1, type, peer, 1, WORLD, &request); /* last_block */
    values[at[11]]++;
    MPI_Recv(values + 1, 1, type, peer, 1, WORLD, NONE);
    MPI_Wait(&request, NONE); /* wait */
    MPI_Type_free(&type);
}

static void sums(void) {
    int counts[3] = {INT_MAX / 2, rank == 0 ? INT_MAX : 1, rank == 0 ? INT_MAX : -5};
    long long large = LLONG_MIN / 2 - rank, total;
    MPI_Allreduce(MPI_IN_PLACE, counts, 3, MPI_INT, MPI_SUM, WORLD); /* sum */
    MPI_Reduce(&large, &total, 1, MPI_LONG_LONG, MPI_SUM, 0, WORLD); /* negative */
}

static void statuses(void) {
    MPI_Request requests[2] = {MPI_REQUEST_NULL, MPI_REQUEST_NULL};
    MPI_Status* one = malloc(sizeof *one);
    MPI_Waitall(2, requests, one); /* statuses */
    MPI_Abort(WORLD, 1); /* NOLINT(clang-analyzer-unix.Malloc) */
}

static void combine(void* in, void* inout, int* count, MPI_Datatype* type) {
    (void)in, (void)inout, (void)count, (void)type;
}

static void leaks(void) {
    for (int i = 0; i < 100; i++) {
        MPI_Request request;
        MPI_Group group;
        MPI_Op operation;
        MPI_Datatype type;
        MPI_Send_init(&rank, 1, MPI_INT, 0, 0, WORLD, &request); /* persistent */
        MPI_Comm_group(WORLD, &group);                           /* group */
        MPI_Op_create(combine, 1, &operation);                   /* operation */
        MPI_Type_contiguous(2, MPI_INT, &type);                  /* uncommitted */
    }
    MPI_Info info;
    MPI_Info_create(&info); /* info */
}

static void stale(void) {
    MPI_Datatype type;
    MPI_Type_contiguous(1, MPI_INT, &type);
    MPI_Type_commit(&type);
    MPI_Datatype copy = type;
    MPI_Type_free(&type); /* free */
    MPI_Comm_set_errhandler(WORLD, MPI_ERRORS_RETURN);
    MPI_Bcast(&rank, 1, copy, 0, WORLD); /* stale */
}

static void unset(void) {
    MPI_Request requests[2] = {MPI_REQUEST_NULL, (MPI_Request)0x5550};
    if (rank == 0) {
        MPI_Waitall(2, requests, MPI_STATUSES_IGNORE); /* unset */
    }
}

static void files(void) {
    MPI_File file;
    int value = rank;
    MPI_File_open(WORLD, "absent.bin", MPI_MODE_RDONLY, MPI_INFO_NULL, &file); /* open */
    MPI_File_read_all(file, &value, 1, MPI_INT, NONE);                         /* read */
    MPI_File_close(&file);

    int data[2] = {rank, rank};
    MPI_File_open(WORLD, "plot.bin", MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &file);
    MPI_File_write_at_all(file, 8 + 4 * rank, data, 2, MPI_INT, NONE); /* overlap */

    /* Every second integer: the views interleave at first, and then coincide. */
    MPI_Datatype spaced;
    MPI_Type_create_resized(MPI_INT, 0, 8, &spaced);
    MPI_Type_commit(&spaced);
    MPI_File_set_view(file, 100 + 4 * rank, MPI_INT, spaced, "native", MPI_INFO_NULL);
    MPI_File_write_all(file, data, 2, MPI_INT, NONE);
    MPI_File_set_view(file, 200 + 8 * rank, MPI_INT, spaced, "native", MPI_INFO_NULL);
    MPI_File_write(file, data, 2, MPI_INT, NONE); /* view */
    MPI_Type_free(&spaced);
    MPI_File_close(&file);
}

/* Each call is correct at first. Later it has the same arguments, but something else has changed. */
static void repeats(void) {
    static double value = 1, got[2];
    int* block = malloc(6 * sizeof *block);
    MPI_Request request = MPI_REQUEST_NULL;
    for (int i = 0; i < 6; i++) {
        if (i == 4) {
            value = rank == 0 ? NAN : 1;
            block = realloc(block, 5 * sizeof *block);
            MPI_Irecv(got, 1, MPI_DOUBLE, peer, 2, WORLD, &request); /* early */
        }
        MPI_Send(&value, 1, MPI_DOUBLE, peer, 0, WORLD);    /* nan */
        MPI_Recv(got, 1, MPI_DOUBLE, peer, 0, WORLD, NONE); /* shared */
        MPI_Send(&i, 1, MPI_INT, peer, 1, WORLD);
        MPI_Recv(block, 6, MPI_INT, peer, 1, WORLD, NONE); /* shrunk */
    }
    for (int i = 0; i < 6; i++) {
        MPI_Datatype type; /* MPI gives each the handle of the last one. */
        MPI_Type_contiguous(1, i == 5 && rank == 0 ? MPI_FLOAT : MPI_INT, &type);
        MPI_Type_commit(&type);
        MPI_Send(block, 1, type, peer, 3, WORLD);          /* retyped */
        MPI_Recv(block, 1, MPI_INT, peer, 3, WORLD, NONE); /* expects */
        MPI_Type_free(&type);
    }
    MPI_Send(got + 1, 1, MPI_DOUBLE, peer, 2, WORLD);
    MPI_Wait(&request, NONE);
    free(block);
}

#define MISTAKE(name)                                                                                        \
    if (strcmp(argv[i], #name) == 0)                                                                         \
    name()

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(WORLD, &rank);
    peer = 1 - rank;
    for (int i = 1; i < argc; i++) {
        MISTAKE(pointers);
        MISTAKE(lists);
        MISTAKE(indexed);
        MISTAKE(sums);
        MISTAKE(statuses);
        MISTAKE(leaks);
        MISTAKE(stale);
        MISTAKE(unset);
        MISTAKE(files);
        MISTAKE(repeats);
    }
    MPI_Finalize();
    return 0;
}
