/* What the programs share. Their arguments are NAME=NUMBER. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char** words;
static int rank;

static inline long option(const char* name, long otherwise) {
    for (char** word = words; *word; ++word) {
        if (strncmp(*word, name, strlen(name)) == 0 && (*word)[strlen(name)] == '=') {
            return atol(*word + strlen(name) + 1);
        }
    }
    return otherwise;
}

static inline void start(int* argc, char*** argv) {
    int provided;
    words = *argv;
    MPI_Init_thread(argc, argv, MPI_THREAD_FUNNELED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
}

/* Each rank writes its pid to `pid.RANK`, and then rank 0 creates `running`. */
static inline void announce(void) {
    char name[32];
    snprintf(name, sizeof name, "pid.%d", rank);
    FILE* file = fopen(name, "w");
    fprintf(file, "%d\n", getpid());
    fclose(file);
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 0) {
        fclose(fopen("running", "w"));
    }
}

/* The job runs for `steps`, or until the file `gate` exists. */
static inline int goesOn(long step) {
    int over = rank == 0 && (step == option("steps", -1) || access("gate", F_OK) == 0);
    MPI_Allreduce(MPI_IN_PLACE, &over, 1, MPI_INT, MPI_MAX, MPI_COMM_WORLD);
    return !over;
}

static inline char* filled(long mebibytes) {
    return mebibytes == 0 ? NULL : memset(malloc(mebibytes << 20), 1, mebibytes << 20);
}
