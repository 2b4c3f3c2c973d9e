/* Writes a result without checking for errors, and frees a scratch file at the end.
   usage: MEGABYTES close|probe|exit. "probe" overwrites errno before fclose; "exit" never closes. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char block[1 << 20];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    FILE* scratch = fopen("scratch.tmp", "w");
    for (int i = 0; i < 4; ++i) {
        fwrite(block, 1, sizeof block, scratch);
    }
    fclose(scratch);
    FILE* result = fopen("result.dat", "w");
    for (long i = strtol(argv[1], NULL, 10); i > 0; --i) {
        fwrite(block, 1, sizeof block, result);
        MPI_Barrier(MPI_COMM_WORLD);
        if (strcmp(argv[2], "probe") == 0 && access("quit", F_OK) == 0) {
            break;
        }
    }
    if (strcmp(argv[2], "exit") != 0) {
        fclose(result);
    }
    remove("scratch.tmp");
    MPI_Finalize();
    return 0;
}
