/* The main thread of rank 0 blocks inside an MPI call until its second thread has sent a message.
 * The arguments name the ways to block. */
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

enum { GO = 1, ANSWER = 2 };
static char data[1 << 20], room[2 << 20];
static int rank, answer, total;
static pthread_t helper;

static void* send_go(void* unused) {
    usleep(100000); /* the main thread must be inside its call */
    MPI_Send(NULL, 0, MPI_BYTE, 1, GO, MPI_COMM_WORLD);
    return unused;
}

/* A replay skips reduction operations, so this changes no state. */
static void await_helper(void) {
    for (clockid_t clock; rank == 0 && pthread_getcpuclockid(helper, &clock) == 0;) usleep(1000);
}

static void receive_answer(void) {
    MPI_Recv(&answer, 1, MPI_INT, 1, ANSWER, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

static int receive_on_delete(MPI_Comm comm, int key, void* value, void* state) {
    receive_answer();
    return MPI_Wtime() >= 0 ? MPI_SUCCESS : MPI_ERR_OTHER;
}

static int join_on_delete(MPI_Comm comm, int key, void* value, void* state) {
    return pthread_join(helper, NULL);
}

static void add_late(void* in, void* inout, int* count, MPI_Datatype* type) {
    await_helper();
    *(int*)inout += *(int*)in;
}

static void free_with_callback(MPI_Comm_delete_attr_function* on_delete) {
    MPI_Comm comm;
    int key;
    MPI_Comm_dup(MPI_COMM_SELF, &comm);
    MPI_Comm_create_keyval(MPI_COMM_NULL_COPY_FN, on_delete, &key, NULL);
    MPI_Comm_set_attr(comm, key, NULL);
    MPI_Comm_free(&comm);
}

static void poll_reduction(MPI_Op add) {
    int one = 1, sum = 0;
    MPI_Request request;
    MPI_Ireduce(&one, &sum, 1, MPI_INT, add, 0, MPI_COMM_WORLD, &request);
    for (int done = 0; !done;) MPI_Test(&request, &done, MPI_STATUS_IGNORE);
    total += sum;
}

static void block(const char* way, MPI_Op add) {
    answer = 0;
    pthread_create(&helper, NULL, send_go, NULL);
    if (strcmp(way, "detach") == 0) {
        void* old;
        int size;
        MPI_Buffer_attach(room, sizeof room);
        MPI_Bsend(data, sizeof data, MPI_BYTE, 1, 0, MPI_COMM_WORLD);
        MPI_Buffer_detach(&old, &size);
        total += old == room;
    } else if (strcmp(way, "wait") == 0) {
        MPI_Request request;
        MPI_Irecv(&answer, 1, MPI_INT, 1, ANSWER, MPI_COMM_WORLD, &request);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
    } else if (strcmp(way, "callback") == 0) {
        free_with_callback(receive_on_delete);
    } else if (strcmp(way, "join") == 0) {
        free_with_callback(join_on_delete);
    } else if (strcmp(way, "operation") == 0) {
        int four = 4;
        MPI_Reduce_local(&four, &total, 1, MPI_INT, add);
    } else if (strcmp(way, "poll") == 0) {
        poll_reduction(add);
    }
    if (strcmp(way, "join") != 0) pthread_join(helper, NULL);
    if (answer == 0) receive_answer();
    total += answer;
}

static void respond(const char* way, MPI_Op add) {
    answer = 100;
    if (strcmp(way, "poll") == 0) poll_reduction(add);
    MPI_Recv(NULL, 0, MPI_BYTE, 0, GO, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    if (strcmp(way, "detach") == 0) MPI_Recv(data, sizeof data, MPI_BYTE, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Send(&answer, 1, MPI_INT, 0, ANSWER, MPI_COMM_WORLD);
}

int main(int argc, char** argv) {
    int provided;
    MPI_Op add;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_MULTIPLE, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Op_create(add_late, 1, &add);
    for (int i = 1; i < argc; ++i) (rank == 0 ? block : respond)(argv[i], add);
    if (rank == 0) printf("result: total %d\n", total); /* LATE */
    return MPI_Finalize();
}
