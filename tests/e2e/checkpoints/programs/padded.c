/* Rank 0 sends structures whose padding has other bytes in each replay. */
#include <mpi.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

struct item {
    char kind;
    double value;
};
double total;
int step;

int main(int argc, char** argv) {
    static struct item items[64];
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (; step < 150; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        if (rank == 0) {
            const long thread = syscall(SYS_gettid);
            memcpy((char*)items + 1, &thread, 4);
            for (int i = 0; i < 64; i++) {
                items[i].kind = 1;
                items[i].value = step + i;
            }
            MPI_Send(items, sizeof items, MPI_BYTE, 1, 0, MPI_COMM_WORLD);
        } else {
            MPI_Recv(items, sizeof items, MPI_BYTE, 0, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        }
        total += items[3].value;
    }
    return MPI_Finalize(); /* LATE */
}
