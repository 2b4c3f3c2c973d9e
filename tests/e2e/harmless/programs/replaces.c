/* Reads the file "restart", replaces it, and exits with its argument. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

static char state[9 << 20];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    FILE* file = fopen("restart", "r");
    if (fread(state, 1, sizeof state, file) != sizeof state) {
        return 9;
    }
    fclose(file);
    ++state[0];
    file = fopen("restart", "w");
    fwrite(state, 1, sizeof state, file);
    fclose(file);
    MPI_Finalize();
    return atoi(argv[1]);
}
