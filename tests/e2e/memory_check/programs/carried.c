/* Unset bytes that are only copied into a message, and arguments that were never set. The argument names the case. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

struct Settings {
    int steps;
    double step;
    double damping;
    int peer;
};

static int rank;

static __attribute__((noipa)) struct Settings* readSettings(void) {
    struct Settings* settings = malloc(sizeof *settings); /* settings */
    if (rank == 0) {
        settings->steps = 3;
        settings->step = 0.5;
    }
    return settings;
}

static __attribute__((noipa)) double dampedStep(const struct Settings* settings) {
    return settings->step + settings->damping; /* use */
}

static void show(double value) {
    printf("%g\n", value); /* print */
}

static void send(int usesAll) {
    struct Settings* settings = readSettings();
    if (rank == 0) {
        MPI_Send(settings, sizeof *settings, MPI_BYTE, 1, 0, MPI_COMM_WORLD); /* send */
    } else {
        MPI_Request request;
        MPI_Irecv(settings, sizeof *settings, MPI_BYTE, 0, 0, MPI_COMM_WORLD, &request);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        show(usesAll ? dampedStep(settings) : settings->step);
    }
}

static void broadcast(int user) {
    struct Settings* settings = readSettings();
    MPI_Bcast(settings, sizeof *settings, MPI_BYTE, 0, MPI_COMM_WORLD); /* broadcast */
    if (rank == user) {
        show(dampedStep(settings));
    }
}

static void reduce(int used) {
    double* parts = malloc(2 * sizeof *parts); /* parts */
    double* sums = calloc(2, sizeof *sums);
    parts[0] = 1;
    MPI_Allreduce(parts, sums, 2, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
    if (rank == 0) {
        show(sums[used]); /* sum */
    }
}

/* The block is large enough to be unmapped, so MPI itself crashes. */
static void sendFreed(void) {
    enum { kBytes = 1 << 20 };
    char* volatile halo = calloc(kBytes, 1); /* halo */
    if (rank == 0) {
        free(halo);                                          /* release */
        MPI_Send(halo, 100, MPI_CHAR, 1, 0, MPI_COMM_WORLD); /* NOLINT(clang-analyzer-unix.Malloc) */ /* freed */
    } else {
        MPI_Recv(halo, 100, MPI_CHAR, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
}

/* The value in the run is neither of those that the search tries. */
static void staleTag(void) {
    int* volatile old = malloc(64 * sizeof *old);
    for (int i = 0; i < 64; ++i) {
        old[i] = 7;
    }
    free(old);
    int* volatile tags = malloc(64 * sizeof *tags); /* tags */
    if (rank == 0) {
        const int tag = tags[40];                              /* tag */
        MPI_Send(NULL, 0, MPI_INT, 1, tag, MPI_COMM_WORLD); /* tagged */
    } else {
        MPI_Recv(NULL, 0, MPI_INT, 0, MPI_ANY_TAG, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const int number = argc > 2 ? atoi(argv[2]) : 0;
    if (strcmp(argv[1], "send") == 0) {
        send(number);
    } else if (strcmp(argv[1], "broadcast") == 0) {
        broadcast(number);
    } else if (strcmp(argv[1], "reduce") == 0) {
        reduce(number);
    } else if (strcmp(argv[1], "freed") == 0) {
        sendFreed();
    } else {
        staleTag();
    }
    MPI_Finalize();
    return 0;
}
