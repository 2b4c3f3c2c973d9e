// Prints and writes results beside timers, a date, seeds and process ids. No word tells which is which.
#include <mpi.h>
#include <stdio.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

struct packet {
    double value;
    char unread[8];
};

static void write_files(double sum, double seconds) {
    FILE* log = fopen("log.txt", "a");
    fprintf(log, "f %.9f %g\n", seconds, sum + 100);
    fclose(log);
    const double record[] = {1, seconds, sum + 200};
    FILE* data = fopen("data.tmp", "w");
    fwrite(record, sizeof record, 1, data);
    fclose(data);
    rename("data.tmp", "data.bin");
}

int main(int argc, char** argv) {
    int rank, pids[2];
    unsigned seed;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    const double begin = MPI_Wtime();
    const time_t date = time(NULL);
    const int pid = getpid();
    getrandom(&seed, sizeof seed, 0);
    MPI_Bcast(&seed, 1, MPI_UNSIGNED, 1, MPI_COMM_WORLD);
    MPI_Gather(&pid, 1, MPI_INT, pids, 1, MPI_INT, 0, MPI_COMM_WORLD);
    struct packet packet = {1.5 + rank, "stale"};
    MPI_Bcast(&packet, sizeof packet, MPI_BYTE, 1, MPI_COMM_WORLD);
    double sums[2] = {MPI_Wtime() - begin, packet.value * 1.25};
    MPI_Allreduce(MPI_IN_PLACE, sums, 2, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (rank == 0) {
        printf("a %s %s", argv[0], ctime(&date));
        printf("b %u %d %d\n", seed, pids[0], pids[1]);
        printf("c %.9f %g\n", sums[0], sums[1]);
        printf("d %s %.9f\n", sums[1] > 0 ? "passed" : "failed", sums[0]);
        write_files(sums[1], sums[0]);
    }
    MPI_Finalize();
    if (rank == 1) {
        printf("e %g\n", sums[1] + 300);
    }
    return 0;
}
