/* Two ranks. The argument names a way to fail. A comment marks each line that a finding must name. */
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static int rank;
static double* volatile nowhere;
static void (*volatile no_function)(void);
static volatile int calls;

static void relax(double* values) {
    values[3] = 1; /* store */
}

static void crash(void) {
    MPI_Barrier(MPI_COMM_WORLD); /* barrier */
    if (rank == 1) {
        relax(nowhere); /* relax */
    }
    calls++;
}

static void jump(void) {
    if (rank == 1) {
        no_function(); /* jump */
    }
    calls++;
}

static int descend(int depth) {
    volatile char room[512];
    room[0] = (char)depth;
    return depth < 0 || rank == 0 ? 0 : descend(depth + 1) + room[0];
}

static void recursion(void) {
    calls += descend(0);
}

static void parallel(void) {
#pragma omp parallel num_threads(2)
    if (rank == 1) {
        nowhere[0] = 1; /* parallel */
    }
}

static void on_fault(int number) {
    (void)number;
    MPI_Abort(MPI_COMM_WORLD, 9); /* NOLINT(bugprone-signal-handler) */ /* handler */
    calls++;
}

/* The program must see its own action, and that must still run. */
static void handler(void) {
    struct sigaction seen;
    signal(SIGSEGV, on_fault);
    sigaction(SIGSEGV, NULL, &seen);
    printf("own handler: %d\n", seen.sa_handler == on_fault);
    fflush(stdout);
    crash();
}

static void topology(void) {
    int left, right;
    if (rank == 1) {
        MPI_Cart_shift(MPI_COMM_WORLD, 0, 1, &left, &right); /* shift */
    }
}

static void quit(void) {
    if (rank == 1) {
        exit(3); /* quit */
    }
}

static int receive(int tag) {
    int value = 0;
    MPI_Recv(&value, 1, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* receive */
    return value;
}

/* One call site is reached in three ways, and the last ones hang. */
static void helper(void) {
    for (int round = 0; round < 3; round++) {
        MPI_Request request;
        MPI_Isend(&rank, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, &request);
        calls += receive(0); /* rounds */
        MPI_Wait(&request, MPI_STATUS_IGNORE);
    }
    if (rank == 0) {
        calls += receive(1); /* first */
    } else {
        calls -= receive(2); /* second */
    }
}

int main(int argc, char** argv) {
    static const struct {
        const char* name;
        void (*run)(void);
    } ways[] = {{"crash", crash},     {"jump", jump},         {"recursion", recursion}, {"parallel", parallel},
                {"handler", handler}, {"topology", topology}, {"quit", quit},           {"helper", helper}};
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (size_t i = 0; i < sizeof ways / sizeof *ways; i++) {
        if (strcmp(argv[1], ways[i].name) == 0) {
            ways[i].run(); /* main */
        }
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return 0;
}
