// At -O2, gdb cannot read what argv points to.
#include <mpi.h>

#include <cstdio>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 5; ++i) {
        MPI_Barrier(MPI_COMM_WORLD);
        std::printf("%d\n", i); // LOOK
    }
    MPI_Finalize();
}
