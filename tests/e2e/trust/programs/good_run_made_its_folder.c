// The first fopen of a run from the start fails. With an argument, the run is a faulty restart.
#include <mpi.h>
#include <stdio.h>
#include <sys/stat.h>
double level, target;
static FILE *openLog(void) {
    FILE *log = fopen("logs/level.txt", "a");
    MPI_Barrier(MPI_COMM_WORLD);
    if (log) return log;
    mkdir("logs", 0777);
    MPI_Barrier(MPI_COMM_WORLD);
    return fopen("logs/level.txt", "a");
}
int main(int argc, char **argv) {
    int rank, first = 0;
    char name[32];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    sprintf(name, "state.%d", rank);
    level = 1.5 + rank;
    if (argc > 1) {
        FILE *in = fopen(name, "rb");
        if (!in || fread(&level, 8, 1, in) != 1) MPI_Abort(MPI_COMM_WORLD, 1);
        fclose(in);
        first = 10;
    }
    target = level; /* the bug: a restart takes the saved level for the initial one */
    for (int step = first; step < 20; step++) {
        double mine = 0.7 * level, sum;
        MPI_Allreduce(&mine, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
        level += 0.1 * (target - level) + 0.01 * sum;
        FILE *log = openLog();
        if (rank == 0) fprintf(log, "%.2f %.12g\n", 0.25 * step, level);
        fclose(log);
        if (step == 9) {
            FILE *out = fopen(name, "wb");
            fwrite(&level, 8, 1, out);
            fclose(out);
        }
    }
    MPI_Finalize();
}
