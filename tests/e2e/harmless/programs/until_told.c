/* Takes steps until the file "end" exists, and then ends as its argument says: well, crash, abort or nan.
   With the file "burst", each rank first makes many calls that need no network. MB=N fills N MiB. */
#include <math.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

char* ballast;
int steps;
int bursts;

static void sleep_until_done(MPI_Request* request) {
    for (int done = 0; MPI_Test(request, &done, MPI_STATUS_IGNORE), !done;) {
        usleep(10000);
    }
}

static void burst(int rank) {
    char name[32];
    for (int call = 0; call < 300000; ++call) {
        MPI_Send(&call, 1, MPI_INT, MPI_PROC_NULL, rand() % 30000, MPI_COMM_WORLD);
    }
    snprintf(name, sizeof name, "burst.%d", rank);
    fclose(fopen(name, "w"));
}

int main(int argc, char** argv) {
    const char* ending = argc > 1 ? argv[1] : "well";
    const size_t bytes = getenv("MB") ? (size_t)atoi(getenv("MB")) << 20 : 1;
    int rank, size;
    ballast = memset(malloc(bytes), 1, bytes);
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    for (int ends = 0; !ends; usleep(100000)) {
        MPI_Request request;
        const int told = access("end", F_OK) == 0;
        if (access("burst", F_OK) == 0 && bursts++ == 0) {
            burst(rank);
        }
        MPI_Iallreduce(&told, &ends, 1, MPI_INT, MPI_MAX, MPI_COMM_WORLD, &request);
        sleep_until_done(&request);
        if (++steps == 3 && rank == 0) {
            puts("ready");
            fflush(stdout);
        }
    }
    if (rank == size - 1) {
        printf("%d steps\n", steps);
        fflush(stdout);
        if (strcmp(ending, "crash") == 0) {
            *(volatile int*)0 = 1; /* NOLINT(clang-analyzer-core.NullDereference) */
        } else if (strcmp(ending, "abort") == 0) {
            MPI_Abort(MPI_COMM_WORLD, 7);
        }
    }
    double value = strcmp(ending, "nan") == 0 && rank == size - 1 ? NAN : 1, sum;
    MPI_Allreduce(&value, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    MPI_Finalize();
    if (rank == 0) {
        puts("done");
    }
    return 0;
}
