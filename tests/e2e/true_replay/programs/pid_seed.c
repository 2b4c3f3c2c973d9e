/* Seeds with the process id and the processor time, and uses the id as the argument says. */
#define _GNU_SOURCE
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <time.h>
#include <unistd.h>

static volatile sig_atomic_t signals;

static void count(int number) {
    signals += number == SIGUSR1;
}

static int hasStatusFile(int pid) {
    char path[64];
    snprintf(path, sizeof path, "/proc/%d/task/%d/status", pid, pid);
    FILE* file = fopen(path, "r");
    return file != NULL && fclose(file) == 0 && access(path, R_OK) == 0;
}

/* Returns the number of uses that have worked. */
static int useId(const char* how, int rank) {
    int own = getpid(), peer = 0, worked = 0;
    if (strcmp(how, "self") == 0) {
        kill(own, SIGUSR1);
        while (signals < 1) usleep(1000);
        sigqueue(own, SIGUSR1, (union sigval){0});
        while (signals < 2) usleep(1000);
        worked = signals + hasStatusFile(own);
    } else if (strcmp(how, "command") == 0) {
        char command[64];
        snprintf(command, sizeof command, "test -e /proc/%d", own);
        worked = system(command) == 0;
    } else if (strcmp(how, "peer") == 0) {
        MPI_Sendrecv(&own, 1, MPI_INT, 1 - rank, 0, &peer, 1, MPI_INT, 1 - rank, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        worked = kill(peer, 0) == 0;
    }
    return worked;
}

int main(int argc, char** argv) {
    int rank, sum = 0;
    struct rusage usage;
    signal(SIGUSR1, count);
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    getrusage(RUSAGE_SELF, &usage);
    srand(time(NULL) + getpid() + usage.ru_utime.tv_usec + usage.ru_minflt);
    int worked = useId(getenv("USE") != NULL ? getenv("USE") : "", rank);
    for (int step = 0; step < 4; step++) {
        int mine = rand() % 100000 + (getenv("OFFSET") != NULL && step == 2);
        MPI_Allreduce(&mine, &sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD); /* SUM */
        if (rank == 0) printf("step %d sum %d\n", step, sum);
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
    MPI_Finalize();
    return worked < 0;
}
