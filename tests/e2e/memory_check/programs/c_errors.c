/* One memory error of rank 1 for each argument. A one-word comment names its line for the tests. */
#include <mpi.h>
#include <omp.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define APART __attribute__((noipa))

static int rank;
/* The compiler knows neither sizes nor readers. */
static volatile int cells = 100;
void* volatile kept;
static volatile double sink;

APART static void fill(double* row, int count) {
    for (int i = 0; i < count; ++i) {
        row[i] = i; /* store */
    }
}

APART static double at(const double* row, int index) {
    return row[index]; /* load */
}

APART static void release(void* block) {
    free(block); /* NOLINT(clang-analyzer-unix.Malloc) */ /* release */
    kept = NULL;
}

APART static void overrun(void) {
    double* row = malloc(cells * sizeof *row); /* row */
    fill(row, cells + rank);
    kept = row;
}

APART static void underrun(void) {
    double* row = calloc(cells, sizeof *row); /* zeroed */
    sink = at(row, -rank);
    kept = row;
}

APART static void copy(void) {
    static char text[200];
    char* name = malloc(cells);           /* name */
    memcpy(name, text, cells + 4 * rank); /* copy */
    kept = name;
}

APART static void receive(void) {
    static int values[101];
    int* halo = malloc(cells * sizeof *halo); /* halo */
    if (rank == 0) {
        MPI_Send(values, 101, MPI_INT, 1, 0, MPI_COMM_WORLD);
    } else {
        MPI_Recv(halo, 101, MPI_INT, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* receive */
    }
    kept = halo;
}

APART static void inThread(void) {
    double* row = malloc(cells * sizeof *row); /* shared */
#pragma omp parallel num_threads(2)
    if (omp_get_thread_num() == 1) {
        row[cells - 1 + rank] = 1; /* worker */
    }
    kept = row;
}

APART static void afterFree(const char* how) {
    double* old = calloc(cells, sizeof *old); /* old */
    if (rank == 1 && strcmp(how, "interior") == 0) {
        release(old + 2);
    }
    release(old);
    if (rank == 1 && strcmp(how, "twice") == 0) {
        free(old); /* NOLINT(clang-analyzer-unix.Malloc) */ /* again */
    }
    sink = rank == 1 && strcmp(how, "freed") == 0 ? at(old, 5) : 0; /* NOLINT(clang-analyzer-unix.Malloc) */
}

/* The store damages the pointer in the next block. */
APART static void crash(void) {
    double* row = malloc(3 * sizeof *row); /* short */
    double** next = malloc(3 * sizeof *next);
    *next = row;
    fill(row, rank == 1 ? (double*)next - row + 1 : 3);
    sink = at(*next, 0); /* NOLINT(clang-analyzer-unix.Malloc) */
}

APART static void unsetHeap(void) {
    double* flux = malloc(cells * sizeof *flux); /* flux */
    fill(flux, cells - rank);
    double total = 1 + at(flux, cells - 1);
    MPI_Allreduce(MPI_IN_PLACE, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD); /* reduce */
    free(flux);
}

APART static void setIfFirst(int* value) {
    if (rank == 0) {
        *value = 1;
    }
}

APART static void unsetStack(void) {
    int count; /* count */
    setIfFirst(&count);
    printf("%d\n", count + 1); /* NOLINT(clang-analyzer-core.UndefinedBinaryOperatorResult) */ /* print */
    fflush(stdout);
}

APART static void steps(int leaks) {
    for (int step = 0; step < 200; ++step) {
        char* work = malloc(rank == 1 ? 8192 : 1024); /* work */
        kept = work;
        MPI_Barrier(MPI_COMM_WORLD);
        if (!leaks) {
            free(work);
        }
    }
}

int main(int argc, char** argv) {
    int provided;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Barrier(MPI_COMM_WORLD);
    for (int i = 1; i < argc; ++i) {
        const char* how = argv[i];
#define IS(word) (strcmp(how, word) == 0)
        if (IS("overrun")) {
            overrun();
        } else if (IS("underrun")) {
            underrun();
        } else if (IS("copy")) {
            copy();
        } else if (IS("receive")) {
            receive();
        } else if (IS("thread")) {
            inThread();
        } else if (IS("freed") || IS("twice") || IS("interior")) {
            afterFree(how);
        } else if (IS("crash")) {
            crash();
        } else if (IS("heap")) {
            unsetHeap();
        } else if (IS("stack")) {
            unsetStack();
        } else if (IS("grow") || IS("steady")) {
            steps(IS("grow"));
        } else if (IS("abort") && rank == 1) {
            abort(); /* abort */
        } else if (IS("hang")) {
            MPI_Recv(&provided, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE); /* hang */
        }
        while (IS("endless")) {
            usleep(100000);
            MPI_Barrier(MPI_COMM_WORLD);
        }
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
}
