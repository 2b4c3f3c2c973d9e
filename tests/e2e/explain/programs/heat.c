// A small time loop with one fault for each argument. Without an argument the program is correct.
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char* fault = "";
int rank;
int width = 700, height = 700;
double field[100];

static int has(const char* name) {
    return strcmp(fault, name) == 0;
}

static void relax(void) {
    for (int i = 0; i < 100; i++) {
        field[i] += 1;
    }
}

static void advance(void) {
    double time = 0, usual = has("slow") ? 1e-9 : 0.25;
    double limit = has("stands") && rank == 1 ? 0 : usual;                     // LIMIT
    while (time < 1) {                                                         // TIME
        double step;
        MPI_Allreduce(&limit, &step, 1, MPI_DOUBLE, MPI_MIN, MPI_COMM_WORLD);
        relax();
        time += step;
    }
}

static void solve(void) {
    volatile double norm = has("nan") ? 0 : 1;
    double residual = norm / norm; // SCALE
    int open;
    do {
        relax();
        residual /= 2;
        int own = !(residual < 1e-3);
        MPI_Allreduce(&own, &open, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    } while (open); // OPEN
}

static void report(void) {
    volatile int cells = (has("empty") || has("emptier")) && rank == 1 ? 0 : 100, faces = cells;
    double sum = 0;
    if (cells > 0 && faces > 0) { // EMPTY
        MPI_Reduce(field, &sum, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    }
    if (has("emptier") && cells > 0) {
        MPI_Bcast(&sum, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    width *= has("overflow") ? 100 : 1;
    height *= has("overflow") ? 100 : 1;
    volatile int area = width * height; // AREA
    volatile double mean = sum / area;  // MEAN
    if (rank == 0) {
        printf("mean = %g\n", mean);
    }
}

static void shareWork(void) {
    MPI_Comm workers;
    MPI_Comm_split(MPI_COMM_WORLD, has("outsider") && rank == 1 ? MPI_UNDEFINED : 0, 0, &workers); // WORKERS
    if (!has("member") || rank == 0) {                                                             // MEMBER
        MPI_Barrier(workers);
    }
}

static void exchange(int changed) {
    if (!changed) { // UNCHANGED
        return;
    }
    MPI_Request request;
    MPI_Irecv(&field[0], 1, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD, &request);
    MPI_Send(&field[1], 1, MPI_DOUBLE, 1 - rank, 0, MPI_COMM_WORLD);
    MPI_Wait(&request, MPI_STATUS_IGNORE);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    fault = argc > 1 ? argv[1] : "";
    advance();
    solve();
    exchange(!has("unchanged") || rank == 1);
    report();
    shareWork();
    MPI_Finalize();
}
