/* Fails to delete and to open a file. Its error handler belongs to another file, or with an argument to all. */
#include <mpi.h>
#include <stdio.h>

static int handled;

// NOLINTNEXTLINE(readability-non-const-parameter): MPI prescribes the type
static void count(MPI_File* file, int* code, ...) {
    (void)file;
    (void)code;
    handled++;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Errhandler handler;
    MPI_File_create_errhandler(count, &handler);
    MPI_File file;
    MPI_File_open(MPI_COMM_WORLD, "output", MPI_MODE_CREATE | MPI_MODE_WRONLY, MPI_INFO_NULL, &file);
    MPI_File_set_errhandler(argc > 1 ? MPI_FILE_NULL : file, handler);
    MPI_File_close(&file);
    int failures = MPI_File_delete("missing", MPI_INFO_NULL) != MPI_SUCCESS;
    failures += MPI_File_open(MPI_COMM_WORLD, "missing", MPI_MODE_RDONLY, MPI_INFO_NULL, &file) != MPI_SUCCESS;
    printf("%d failures, %d handled, null %d\n", failures, handled, file == MPI_FILE_NULL);
    MPI_Errhandler_free(&handler);
    MPI_Finalize();
    return 0;
}
