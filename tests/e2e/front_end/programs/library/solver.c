/* A library with -DLIBRARY, otherwise the program that calls it. */
#include <mpi.h>

void solve(void);

#ifdef LIBRARY
void solve(void) {
    MPI_Barrier(MPI_COMM_WORLD);
}
#else
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    solve();
    return MPI_Finalize();
}
#endif
