/* Assignments that differ from the stores of the machine. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
struct { unsigned isGhost : 1, isSolid : 1; int level : 3; } cell;
double source[10000], table[10000], copy[10000], twice[10000], first[1], second[1], *u = first, *next = second;
int hits, n = 10000;
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    double* mass = malloc(4 * sizeof *mass); /* ALLOCATE */
    mass[1] = 42; /* MASS */
    mass = realloc(mass, 4000 * sizeof *mass);
    for (int i = 0; i < n; i++) source[i] = i;
    FILE* file = fopen("table.bin", "w");
    fwrite(source, 8, n, file);
    fclose(file);
    file = fopen("table.bin", "r");
    fread(table, 8, n, file);
    memcpy(copy, source, n * 8);
    for (int i = 1; i <= 3; i++) cell.isGhost = i > 1;
    cell.level = -2;
    for (int i = 0; i < 2; i++) memcpy(twice, source + i, n * 4);
    for (int step = 1; step <= 4; step++) {
        next[0] = u[0] + 1;
        double* old = u;
        u = next, next = old;
    }
#pragma omp parallel for num_threads(3)
    for (int i = 0; i < 6; i++) {
#pragma omp atomic
        hits++;
    }
    MPI_Finalize(); /* LAST */
    free(mass);
}
