/* bytes VARIABLE WORD: prints its inputs in hexadecimal, and counts its runs in the file $VARIABLE. A third argument fails it. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <unistd.h>

static void show(const char* name, const char* text) {
    printf("%s=", name);
    for (; text != NULL && *text != 0; ++text) {
        printf("%02x", (unsigned char)*text);
    }
    printf("\n");
}

int main(int argc, char** argv) {
    char directory[4096];
    int runs = -1;
    int first = (unsigned char)argv[2][1];
    MPI_Init(&argc, &argv);
    show("word", argv[2]);
    show("directory", getcwd(directory, sizeof directory));
    show("INHERITED", getenv("INHERITED"));
    show("GIVEN", getenv("GIVEN"));
    show("TMPDIR", getenv("TMPDIR"));
    fflush(stdout);
    FILE* file = fopen(getenv(argv[1]), "r+");
    if (file == NULL || fscanf(file, "%d", &runs) != 1) {
        MPI_Abort(MPI_COMM_WORLD, 9);
    }
    rewind(file);
    fprintf(file, "%d", runs + 1);
    fclose(file);
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_Send(&first, 1, MPI_INT, MPI_PROC_NULL, 0, MPI_COMM_WORLD);
    MPI_Finalize(); /* line 35 */
    return argc > 3 ? 3 : 0;
}
