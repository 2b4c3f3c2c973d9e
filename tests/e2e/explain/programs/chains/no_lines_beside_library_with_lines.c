// Only the library is compiled with -g.
#ifdef LIBRARY
int never_called(int x) { return x + 1; }
#else
#include <mpi.h>
int never_called(int);
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 5; i++) MPI_Barrier(MPI_COMM_WORLD);
    MPI_Finalize();
    return argc > 9 ? never_called(argc) : 0;
}
#endif
