/* The program of the samples reader.stopline. Their logs fit this code only, so it must not change. */
#include <mpi.h>
#include <stdio.h>

static int load(const char *name) {
    int value = 0;
    FILE *file = fopen(name, "r+");
    if (file == NULL || fscanf(file, "%d", &value) != 1) MPI_Abort(MPI_COMM_WORLD, 1);
    fclose(file);
    return value;
}

int main(int argc, char **argv) {
    int rank, *sum, total = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Alloc_mem(sizeof *sum, MPI_INFO_NULL, &sum);
    FILE *out = fopen(rank == 0 ? "out0.txt" : "out1.txt", "w+");
    for (int step = 1; step <= 4; ++step) {
        int mine = step * load("in.txt") + rank;
        MPI_Allreduce(&mine, sum, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
        total += *sum;
        fprintf(out, "%d\n", total);
        fflush(out);
    }
    fclose(out);
    printf("total %d, first %d\n", total, load(rank == 0 ? "out0.txt" : "out1.txt"));
    MPI_Finalize();
    return 0;
}
