/* Two ranks. Correct code that resembles the mistakes in data.c. */
#include <limits.h>
#include <mpi.h>
#include <stdlib.h>

#define WORLD MPI_COMM_WORLD
#define NONE MPI_STATUS_IGNORE

static int rank;

struct library_state {
    MPI_Comm inner;
    MPI_Group group;
};

static int drop_state(MPI_Comm comm, int key, void* value, void* unused) {
    struct library_state* state = value;
    (void)comm, (void)key, (void)unused;
    MPI_Group_free(&state->group);
    return MPI_Comm_free(&state->inner);
}

/* As PETSc and mpi4py do, it frees an inner communicator when the outer one goes. */
static void callbacks(void) {
    int key;
    MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, drop_state, &key, NULL);
    for (int i = 0; i < 12; i++) {
        MPI_Comm outer;
        struct library_state state;
        MPI_Comm_dup(WORLD, &outer);
        MPI_Comm_dup(outer, &state.inner);
        MPI_Comm_group(state.inner, &state.group);
        MPI_Comm_set_attr(outer, key, &state);
        MPI_Comm_free(&outer);
    }
    MPI_Comm_free_keyval(&key);
}

/* MPI returns the same handle several times, also predefined ones, and reuses those that were freed. */
static void handles(void) {
    for (int i = 0; i < 12; i++) {
        MPI_Group one, other, empty;
        MPI_Errhandler handler;
        MPI_Datatype pair, outer, inner;
        MPI_Aint unused;
        int size;
        MPI_Comm_group(WORLD, &one);
        MPI_Comm_group(WORLD, &other);
        MPI_Group_free(&one);
        MPI_Group_difference(other, other, &empty);
        MPI_Group_free(&other);
        MPI_Group_free(&empty);
        MPI_Group_size(MPI_GROUP_EMPTY, &size);
        MPI_Comm_get_errhandler(WORLD, &handler);
        MPI_Errhandler_free(&handler);
        MPI_Comm_set_errhandler(WORLD, MPI_ERRORS_ARE_FATAL);
        MPI_Type_contiguous(2, MPI_INT, &pair);
        MPI_Type_contiguous(2, pair, &outer);
        MPI_Type_free(&pair);
        MPI_Type_get_contents(outer, 1, 0, 1, &size, &unused, &inner);
        MPI_Type_size(inner, &size);
        MPI_Type_free(&inner);
        MPI_Type_free(&outer);
    }
}

static void buffers(void) {
    double* pool = calloc(8, sizeof *pool);
    int* indices = (int*)(pool + 4);
    int counts[2] = {1, 2}, at[2] = {2, 0}, all[3] = {0}, sum = rank == 0 ? INT_MAX : INT_MIN;
    MPI_Bcast(indices, 2, MPI_INT, 0, WORLD);
    MPI_Allgatherv(MPI_IN_PLACE, 0, MPI_DATATYPE_NULL, all, counts, at, MPI_INT, WORLD);
    MPI_Scatterv(all, counts, at, MPI_INT, rank == 0 ? MPI_IN_PLACE : indices, 2, MPI_INT, 0, WORLD);
    MPI_Reduce_scatter(all, indices, counts, MPI_INT, MPI_SUM, WORLD);
    MPI_Allreduce(MPI_IN_PLACE, &sum, 1, MPI_INT, MPI_SUM, WORLD);
    free(pool);
}

/* All ranks write the same header. Then they overwrite one record in turn. */
static void files(void) {
    MPI_File file;
    const int header = 7;
    MPI_File_delete("absent.bin", MPI_INFO_NULL);
    MPI_File_open(WORLD, "log.bin", MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &file);
    MPI_File_write_at_all(file, 0, &header, 1, MPI_INT, NONE);
    for (int turn = 0; turn < 2; turn++) {
        if (turn == rank) {
            MPI_File_write_at(file, 4, &rank, 1, MPI_INT, NONE);
        }
        MPI_File_sync(file);
        MPI_Barrier(WORLD);
        MPI_File_sync(file);
    }
    MPI_File_close(&file);
}

/* Persistent requests that are freed between two starts, as most are. */
static void persistent(void) {
    int value = rank;
    for (int round = 0; round < 20; round++) {
        MPI_Request request;
        if (rank == 0) {
            MPI_Send_init(&value, 1, MPI_INT, 1, 9, WORLD, &request);
        } else {
            MPI_Recv_init(&value, 1, MPI_INT, 0, 9, WORLD, &request);
        }
        MPI_Start(&request);
        MPI_Wait(&request, NONE);
        MPI_Request_free(&request);
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(WORLD, &rank);
    callbacks();
    handles();
    buffers();
    files();
    persistent();
    MPI_Finalize();
    return 0;
}
