/* Usage: requests KIND. Step 5 makes calls that the data log cannot describe by their arguments. */
#define _GNU_SOURCE
#include <mpi.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

static volatile long digest;
static void* volatile block;
static volatile int step;
static int rank;

/* A second message proves that the first has arrived. It is shorter than its buffer. */
static void free_a_receive(void) {
    int in[3] = {1, 2, 3}, out[2] = {40, 50};
    MPI_Request request;
    MPI_Irecv(in, 3, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, &request);
    MPI_Request_free(&request);
    MPI_Irecv(NULL, 0, MPI_INT, 1 - rank, 1, MPI_COMM_WORLD, &request);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Send(out, 2, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD);
    MPI_Send(NULL, 0, MPI_INT, 1 - rank, 1, MPI_COMM_WORLD);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
    digest += ((volatile int*)in)[0] + ((volatile int*)in)[1] + ((volatile int*)in)[2];
}

/* The parts lie on the heap, in a mapping and on the stack. */
static void use_addresses(int relative) {
    int on_stack = 30 + rank, lengths[3] = {1, 2, 1};
    int *small = calloc(1, sizeof *small), *large = calloc(1 << 20, sizeof *large);
    MPI_Aint addresses[3];
    MPI_Datatype parts[3] = {MPI_INT, MPI_INT, MPI_INT}, type;
    *small = 10 + rank;
    large[8] = 20 + rank;
    MPI_Get_address(small, &addresses[0]);
    MPI_Get_address(large + 7, &addresses[1]);
    MPI_Get_address(&on_stack, &addresses[2]);
    for (int i = 2; relative && i >= 0; i--) {
        addresses[i] -= addresses[0];
    }
    MPI_Type_create_struct(3, lengths, addresses, parts, &type);
    MPI_Type_commit(&type);
    MPI_Bcast(relative ? small : MPI_BOTTOM, 1, type, 1, MPI_COMM_WORLD);
    MPI_Bcast(relative ? small : MPI_BOTTOM, 1, type, 0, MPI_COMM_WORLD);
    digest += *small + large[8] + *(volatile int*)&on_stack; /* NOLINT(clang-analyzer-unix.Malloc) */
}

/* MPI has used the stack of this frame, and the padding keeps its bytes. */
static __attribute__((noinline)) void send_padding(int by_chance) {
    struct {
        char kind;
        long value;
    } out[16], in[16];
    for (int i = 0; i < 16; i++) {
        out[i].kind = 'k';
        out[i].value = by_chance ? 0x5a5a5a5a00000000 + syscall(SYS_getpid) : i;
    }
    MPI_Sendrecv(out, sizeof out, MPI_BYTE, 1 - rank, 0, in, sizeof in, MPI_BYTE, 1 - rank, 0, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    digest += by_chance ? 0 : in[15].value;
}

static int on_query(void* state, MPI_Status* status) {
    digest += (long)state;
    return MPI_Status_set_cancelled(status, 0) | MPI_Status_set_elements(status, MPI_BYTE, 0);
}
static int on_free(void* state) {
    digest += 2 * (long)state;
    return MPI_SUCCESS;
}
static int on_cancel(void* state, int complete) {
    return state == NULL && complete;
}

static void use_generalized_request(void) {
    MPI_Request request;
    MPI_Grequest_start(on_query, on_free, on_cancel, (void*)11, &request);
    MPI_Grequest_complete(request);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
}

static int extent_in_file(MPI_Datatype type, MPI_Aint* extent, void* state) {
    *extent = 8;
    return type == MPI_DATATYPE_NULL && state != NULL;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (step = 0; step < 10; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        digest += 1000; /* STEP */
        if (step != 5) {
            continue;
        }
        if (strcmp(argv[1], "freed") == 0) {
            free_a_receive();
        } else if (strcmp(argv[1], "addresses") == 0 || strcmp(argv[1], "distances") == 0) {
            use_addresses(strcmp(argv[1], "distances") == 0);
        } else if (strcmp(argv[1], "padding") == 0) {
            send_padding(argc > 2);
        } else if (getenv("UNSEEDED") != NULL) { /* as in a library that MPI_Init would have started */
            long seed;
            digest += getentropy(&seed, sizeof seed);
        } else if (strcmp(argv[1], "generalized") == 0) {
            use_generalized_request();
        } else if (strcmp(argv[1], "stack") == 0) { /* as garbage collectors do */
            pthread_attr_t attributes;
            digest += pthread_getattr_np(pthread_self(), &attributes) == 0;
        } else if (strcmp(argv[1], "chance") == 0) { /* no log has this clock */
            struct timespec time;
            syscall(SYS_clock_gettime, CLOCK_MONOTONIC, &time);
            MPI_Send(NULL, 0, MPI_INT, MPI_PROC_NULL, (int)(time.tv_nsec % 30011), MPI_COMM_WORLD);
        } else if (strcmp(argv[1], "representation") == 0 && rank == 0) {
            MPI_Register_datarep("own", MPI_CONVERSION_FN_NULL, MPI_CONVERSION_FN_NULL, extent_in_file, NULL);
        }
    }
    block = malloc(40);
    MPI_Barrier(MPI_COMM_WORLD);
    printf("digest %ld\n", digest); /* LATE */
    return MPI_Finalize();
}
