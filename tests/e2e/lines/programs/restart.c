/* Rank 1 writes a state as bytes and as text, and rank 0 reads both. With an argument, an earlier run wrote them. */
#include <mpi.h>
#include <stdio.h>

enum { N = 3000 };
double state[N], small[4], loaded[N], few[4], parsed;

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 1 && argc == 1) {
        for (int i = 0; i < N; i++) {
            state[i] = 0.25 * i + rank; /* STATE */
        }
        for (int i = 0; i < 4; i++) {
            small[i] = 100.5 + i; /* SMALL */
        }
        FILE* file = fopen("state.bin", "w");
        fwrite(state, sizeof *state, N, file); /* WRITE */
        fclose(file);
        file = fopen("small.bin", "w");
        fwrite(small, sizeof *small, 4, file); /* BUFFER */
        fclose(file);                          /* FLUSH */
        file = fopen("table.txt", "w");
        for (int i = 0; i < 3; i++) {
            fprintf(file, "row %d %.1f\n", i, state[i + 10]); /* PRINT */
        }
        fclose(file);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 0) {
        FILE* file = fopen("state.bin", "r");
        fread(loaded, sizeof *loaded, N, file); /* READ */
        fclose(file);
        file = fopen("small.bin", "r");
        fread(few, sizeof *few, 4, file); /* FEW */
        fclose(file);
        file = fopen("table.txt", "r");
        fscanf(file, "row %*d %*f row %*d %lf", &parsed); /* SCAN */
        fclose(file);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize(); /* LAST */
}
