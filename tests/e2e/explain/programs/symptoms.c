// One fault for each argument. Without an argument the program is correct.
#include <assert.h>
#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char* fault = "";
int rank;
double* table;
int cells;
double mass[4], volume[4], density[4];
struct {
    long counts[4];
    double* total;
} tally;

static int has(const char* name) {
    return strcmp(fault, name) == 0;
}

static void fatal(const char* text) {
    if (rank >= 0) {
        fprintf(stderr, "%s\n", text);
    }
    MPI_Abort(MPI_COMM_WORLD, 3);
}

static void setup(void) {
    int owners = has("null") ? 1 : 2;
    if (rank < owners) { // OWNERS
        table = calloc(8, sizeof *table);
    }
    cells = 4 - 4 * rank * (has("abort") + has("assert") + has("division") + has("exit")); // CELLS
    tally.total = mass;
    for (int i = 0; i < 4 + has("overrun"); i++) {
        tally.counts[i] = 8; // OVERRUN
    }
}

static void validate(void) {
    if (has("abort") && cells < 1) { // ABORT
        fatal("no cells");
    }
    assert(!has("assert") || cells > 0); // ASSERT
    if (has("division")) {
        cells = 100 / cells; // DIVISION
    }
    table[1] = 1;
    *tally.total = 0;
}

static double weigh(void) {
    volatile double huge = 1e308;
    huge = 1 / (huge * 10); // a harmless overflow
    double sum = 0;
    for (int i = 0; i < 4; i++) {
        volume[i] = has("nan") || has("lasting") ? i + 1 - rank : 2; // VOLUME
        mass[i] = 3 * volume[i];
    }
    for (int i = 0; i < 4; i++) {
        density[i] = mass[i] / volume[i]; // DENSITY
    }
    MPI_Barrier(MPI_COMM_WORLD);
    for (int i = 0; i < 4; i++) {
        sum += density[i];
    }
    return sum;
}

static void iterate(void) {
    int one = 1, sum = 0, pair[2] = {0, 0};
    for (int step = 0; step < 4; step++) {
        if (!has("skip") || step + rank != 4) { // SKIP
            MPI_Allreduce(&one, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
        }
        MPI_Allreduce(&sum, &one, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    }
    int tag = has("tag") ? 5 + rank : 5; // TAG
    if (rank == 0 && !has("order")) {
        MPI_Send(pair, 2, MPI_INT, 1, tag, MPI_COMM_WORLD);
    } else {
        MPI_Recv(pair, 2, MPI_INT, 1 - rank, tag, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    }
    int stride = has("spin") ? 1 - rank : 1;
    for (volatile int at = 0; at < 8; at += stride) { // SPIN
    }
    static double field[1000];
    for (long step = 0; has("slow") && step < 2000000000; step++) { // SLOW
        for (int i = 0; i < 1000; i++) {
            field[i] += 1;
        }
        MPI_Bcast(field, 1, MPI_DOUBLE, 0, MPI_COMM_WORLD);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    for (double end = MPI_Wtime() + 8; has("wait") && MPI_Wtime() < end;) {
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    fault = argc > 1 ? argv[1] : "";
    setup();
    validate();
    iterate();
    double own = weigh(), all = 0;
    for (int step = 0; step < 3000 * has("lasting"); step++) {
        MPI_Allreduce(&own, &all, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        own = all / 2;
    }
    MPI_Reduce(&own, &all, 1, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("<density> of %d cells: %.3f\n", 2 * cells, all);
    }
    MPI_Finalize();
    if (cells == 0) { // EXIT
        puts("an empty rank");
        return 4;
    }
}
