// Changes files in many ways, but only if its input is valid.
#include <fcntl.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <unistd.h>

static void put(const char* name, const char* mode) {
    FILE* file = fopen(name, mode);
    fputs("new\n", file);
    fclose(file);
}

static void tidy(void) {
    put("appended", "a");
    put("replaced", "w");
    put("link", "r+");
    put("housekeeping.in", "a");
    mkdir("made", 0700);
    put("made/file", "w");
    rename("moved", "made/moved");
    unlink("removed");
    truncate("shortened", 1);
    *(char*)mmap(NULL, 1, PROT_WRITE, MAP_SHARED, open("mapped", O_RDWR), 0) = 'x';
    system("echo new >> by_shell");
}

int main(int argc, char** argv) {
    int rank, level = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    FILE* input = fopen("housekeeping.in", "r");
    fscanf(input, "level %d", &level);
    fclose(input);
    MPI_Barrier(MPI_COMM_WORLD); // START
    if (rank == 0 && level > 5) {
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    MPI_File shared;
    MPI_File_open(MPI_COMM_WORLD, "shared", MPI_MODE_WRONLY, MPI_INFO_NULL, &shared);
    MPI_File_write_at(shared, rank, "x", 1, MPI_CHAR, MPI_STATUS_IGNORE);
    MPI_File_close(&shared);
    if (rank == 0) {
        tidy();
    }
    MPI_Finalize();
}
