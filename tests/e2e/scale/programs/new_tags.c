/* Each send has a new tag, so the dictionary of the trace fills up before the barrier. */
#include <mpi.h>

enum { SENDS = 60000 };

static void send_all(int first_tag) {
    for (int tag = first_tag; tag < first_tag + SENDS; ++tag) {
        MPI_Send(&tag, 1, MPI_INT, MPI_PROC_NULL, tag, MPI_COMM_WORLD);
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    send_all(0);
    MPI_Barrier(MPI_COMM_WORLD);
    send_all(SENDS);
    return MPI_Finalize();
}
