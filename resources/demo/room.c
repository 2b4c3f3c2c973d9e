// An oscillation starts in one wall cell in step 500, and the program aborts in step 718.
// The third vent of room.in has too large a rate.

#include <math.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

enum { NX = 256, ROWS = 128, MAX_VENTS = 8 };

/* From its first step on, a vent draws one cell of the east wall towards its own temperature. */
struct Vent {
    int row, firstStep;
    double temperature, rate;
};

struct Room {
    int steps, ventCount;
    double mixing;
    struct Vent vents[MAX_VENTS];
} room;

double air[ROWS + 2][NX + 2], change[ROWS + 2][NX + 2];
int rank, ranks, step;

void readRoom(const char* path) {
    if (rank == 0) {
        FILE* file = fopen(path, "r");
        if (!file)
            exit(MPI_Abort(MPI_COMM_WORLD, 2));
        char line[200]; // NOLINTBEGIN(bugprone-unchecked-string-to-number-conversion)
        while (fgets(line, sizeof line, file) && room.ventCount < MAX_VENTS) {
            struct Vent* vent = &room.vents[room.ventCount];
            sscanf(line, "steps %d", &room.steps);
            sscanf(line, "mixing %lf", &room.mixing);
            if (sscanf(line, "vent %d %d %lf %lf", &vent->row, &vent->firstStep, &vent->temperature,
                       &vent->rate) == 4)
                room.ventCount++;
        }
        fclose(file); // NOLINTEND(bugprone-unchecked-string-to-number-conversion)
    }
    MPI_Bcast(&room, sizeof room, MPI_BYTE, 0, MPI_COMM_WORLD);
}

void exchange(void) {
    const int below = rank > 0 ? rank - 1 : MPI_PROC_NULL;
    const int above = rank < ranks - 1 ? rank + 1 : MPI_PROC_NULL;
    MPI_Sendrecv(&air[ROWS][1], NX, MPI_DOUBLE, above, 0, &air[0][1], NX, MPI_DOUBLE, below, 0,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    MPI_Sendrecv(&air[1][1], NX, MPI_DOUBLE, below, 1, &air[ROWS + 1][1], NX, MPI_DOUBLE, above, 1,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

void mix(void) {
    for (int j = 1; j <= ROWS; j++)
        for (int i = 1; i <= NX; i++)
            change[j][i] =
                room.mixing * (air[j][i - 1] + air[j][i + 1] + air[j - 1][i] + air[j + 1][i] - 4 * air[j][i]);
}

void ventilate(void) {
    for (int v = 0; v < room.ventCount; v++) {
        const struct Vent* vent = &room.vents[v];
        const int j = vent->row - rank * ROWS;
        if (j >= 1 && j <= ROWS && step >= vent->firstStep)
            change[j][NX] += vent->rate * (vent->temperature - air[j][NX]);
    }
}

double update(void) {
    double largest = 0;
    for (int j = 1; j <= ROWS; j++)
        for (int i = 1; i <= NX; i++) {
            air[j][i] += change[j][i];
            if (fabs(air[j][i]) > largest)
                largest = fabs(air[j][i]);
        }
    return largest;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    readRoom(argc > 1 ? argv[1] : "room.in");
    for (int j = 0; j <= ROWS + 1; j++)
        for (int i = 0; i <= NX + 1; i++)
            air[j][i] = 20 + 0.004 * (rank * ROWS + j);

    for (step = 1; step <= room.steps; step++) {
        exchange();
        mix();
        ventilate();
        double local = update(), largest;
        MPI_Allreduce(&local, &largest, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
        if (rank == 0 && largest > 1e4) {
            fprintf(stderr, "ERROR: numerical instability in step %d\n", step);
            MPI_Abort(MPI_COMM_WORLD, 1);
        }
    }
    if (rank == 0)
        printf("finished %d steps\n", room.steps);
    MPI_Finalize();
    return 0;
}
