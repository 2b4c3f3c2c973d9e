/* The first argument is the number of steps of 100 ms. The others are actions, which follow the steps. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

int step;
double field[2][3] = {{1, 2, 3}, {4, 5, 6}};

static int sign_in(const char* token, const int* slot) {
    return *slot + token[0]; /* NOLINT(clang-analyzer-core.NullDereference) */
}

static void write_file(const char* name, const char* mode) {
    FILE* file = fopen(name, mode);
    fputs("result\n", file);
    fclose(file);
}

static void act(const char* action) {
    unsigned char key[16];
    if (strcmp(action, "crash") == 0) {
        sign_in(getenv("MY_TOKEN"), NULL);
    } else if (strcmp(action, "hang") == 0) {
        MPI_Recv(key, 1, MPI_BYTE, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    } else if (strcmp(action, "key") == 0 && getrandom(key, sizeof key, 0) == sizeof key) {
        for (size_t i = 0; i < sizeof key; i++) {
            printf("%02x", key[i]);
        }
        printf(" at %f\n", MPI_Wtime());
    } else if (strncmp(action, "write=", 6) == 0) {
        write_file(action + 6, "w");
    } else if (strncmp(action, "update=", 7) == 0) {
        write_file(action + 7, "r+");
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (step = 0; step < atoi(argv[1]); step++) {
        printf("step %d\n", step);
        fflush(stdout);
        MPI_Barrier(MPI_COMM_WORLD); /* STEP */
        usleep(100000);
    }
    for (int i = 2; i < argc; i++) {
        act(argv[i]);
    }
    field[0][0] = step; /* LAST */
    return MPI_Finalize(); /* END */
}
