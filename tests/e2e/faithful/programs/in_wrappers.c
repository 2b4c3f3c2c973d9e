/* Spends nearly all its time in one kind of libc call, until the file "stop" exists. */
#include <fcntl.h>
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static char block[4 << 20];
long rounds;

static void work(const char *kind, FILE *file) {
    if (strcmp(kind, "pwrite") == 0) {
        pwrite(fileno(file), block, sizeof block, 0);
    } else if (strcmp(kind, "fwrite") == 0) {
        fseek(file, 0, SEEK_SET);
        fwrite(block, 1, sizeof block, file);
    } else if (strcmp(kind, "open") == 0) {
        close(open("data", O_WRONLY));
    } else if (strcmp(kind, "dprintf") == 0) {
        dprintf(open("/dev/null", O_WRONLY), "%2000000000d", 1);
    } else if (strstr(kind, "clock") != NULL) {
        const clockid_t which = kind[0] == 'w' ? CLOCK_MONOTONIC : CLOCK_PROCESS_CPUTIME_ID;
        struct timespec now;
        for (int i = 0; i < 1000; ++i) {
            clock_gettime(which, &now);
        }
    } else if (strcmp(kind, "nap") == 0) {
        usleep(1000);
    } else {
        sleep(100);
    }
}

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    FILE *file = fopen("data", "w");
    MPI_Barrier(MPI_COMM_WORLD); /* BEGIN */
    while (access("stop", F_OK) != 0) {
        work(argv[1], file);
        ++rounds;
    }
    MPI_Barrier(MPI_COMM_WORLD);
    fclose(file); /* END */
    MPI_Finalize();
    return 0;
}
