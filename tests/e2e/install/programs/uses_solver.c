#include <mpi.h>

int solve(void);

int main(int argc, char **argv)
{
    MPI_Init(&argc, &argv);
    int result = solve();
    MPI_Finalize();
    return result == 5 ? 0 : 1;
}
