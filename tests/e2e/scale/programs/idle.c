/* Each rank writes the pid of its agent to the file "agentRANK", and then sleeps. */
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

int main(int argc, char** argv) {
    int rank = 0;
    char name[32];
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    snprintf(name, sizeof name, "agent%d", rank);
    FILE* file = fopen(name, "w");
    fprintf(file, "%d\n", (int)getppid());
    fclose(file);
    MPI_Barrier(MPI_COMM_WORLD);
    for (int second = 0; second < 200; ++second) {
        sleep(1);
    }
    return MPI_Finalize();
}
