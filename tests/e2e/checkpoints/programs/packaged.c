/* A stripped program that works in a library without debug information (-DLIBRARY), and in one of the system. */
#include <libelf.h>
#include <mpi.h>

#ifdef LIBRARY
void solve(void) {
    MPI_Barrier(MPI_COMM_WORLD);
    elf_version(EV_CURRENT);
}
#else
void solve(void);

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    solve();
    elf_errno();
    return MPI_Finalize();
}
#endif
