/* The library of smooth.c. Each build has its own. */
#include <stdio.h>

/* It runs before the constructor of Stopline's library. */
__attribute__((constructor)) static void note_start(void) {
    FILE* file = fopen("starts.txt", "a");
    fputs("start\n", file);
    fclose(file);
}

void relax(double* cells, int count, double ghost) {
    const double half = ghost / 2; /* HALF */
    for (int i = 1; i < count; i++) {
        const double next = cells[i]; /* NEXT */
        cells[i - 1] = next / 2 + half;
    }
}
