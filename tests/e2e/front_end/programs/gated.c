/* gated GATES NAME CODE [FILE]: changes FILE, creates GATES/NAME.up, and exits with CODE once GATES/NAME.go exists. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

int main(int argc, char** argv) {
    char path[4096];
    MPI_Init(&argc, &argv);
    if (argc > 4) {
        FILE* file = fopen(argv[4], "r+");
        fputs("changed\n", file);
        fclose(file);
    }
    snprintf(path, sizeof path, "%s/%s.up", argv[1], argv[2]);
    fclose(fopen(path, "w"));
    snprintf(path, sizeof path, "%s/%s.go", argv[1], argv[2]);
    for (int waited = 0; access(path, F_OK) != 0 && waited < 12000; ++waited) {
        usleep(20000);
    }
    MPI_Finalize();
    return atoi(argv[3]);
}
