/* Each rank appends the number of every signal that it gets to signals.RANK, until the file "finish" exists.
 * With the argument "restart", a SIGUSR1 on any rank ends the job, which then writes restart.dat. */
#include <fcntl.h>
#include <mpi.h>
#include <signal.h>
#include <stdio.h>
#include <unistd.h>

static int logFile;
static volatile sig_atomic_t warned;

static void onSignal(int number) {
    const char line[] = {(char)('0' + number / 10), (char)('0' + number % 10), '\n'};
    warned |= write(logFile, line, sizeof line) > 0 && number == SIGUSR1;
}

static void writeNumber(const char* name, int number) {
    FILE* file = fopen(name, "w");
    fprintf(file, "%d\n", number);
    fclose(file);
}

int main(int argc, char** argv) {
    const int numbers[] = {SIGHUP,  SIGQUIT, SIGUSR1, SIGUSR2, SIGALRM,     SIGXCPU,
                           SIGCONT, SIGURG,  SIGPWR,  SIGTERM, SIGRTMIN + 2};
    int rank = 0;
    char name[32];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    snprintf(name, sizeof name, "signals.%d", rank);
    logFile = open(name, O_WRONLY | O_CREAT | O_APPEND, 0644);
    for (size_t i = 0; i < sizeof numbers / sizeof *numbers; i++) {
        signal(numbers[i], onSignal);
    }
    MPI_Barrier(MPI_COMM_WORLD);
    if (rank == 0) {
        writeNumber("parent", getppid());
    }
    for (int done = 0; !done;) {
        int mine = argc > 1 ? warned : access("finish", F_OK) == 0;
        MPI_Allreduce(&mine, &done, 1, MPI_INT, MPI_MAX, MPI_COMM_WORLD);
        usleep(20000);
    }
    if (rank == 0 && argc > 1) {
        writeNumber("restart.dat", SIGUSR1);
    }
    MPI_Finalize();
    return 0;
}
