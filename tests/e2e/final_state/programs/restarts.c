/* On SIGTERM, each rank writes its restart file and ends.
 * usage: restarts MEGABYTES */
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile sig_atomic_t asked;

static void ask(int number) {
    asked = 1;
}

int main(int argc, char** argv) {
    int rank = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const size_t bytes = (size_t)atoi(argv[1]) << 20;
    char* state = memset(malloc(bytes), 1, bytes);
    signal(SIGTERM, ask);
    for (int step = 0; !asked; ++step) {
        MPI_Barrier(MPI_COMM_SELF);
        usleep(10000);
        if (step == 30) printf("ready %d\n", getpid()), fflush(stdout);
    }
    char name[32];
    snprintf(name, sizeof name, "restart.%d", rank);
    FILE* file = fopen(name, "w");
    fprintf(file, "%d\n", state[bytes - 1]);
    fclose(file);
    free(state);
    return MPI_Finalize();
}
