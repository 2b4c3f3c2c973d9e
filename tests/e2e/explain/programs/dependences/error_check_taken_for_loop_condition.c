/* An endless loop whose only visited exits are error checks. */
#include <mpi.h>
#include <stdlib.h>
#define OK(call) if ((call) != MPI_SUCCESS) exit(1)
int left = 1, quiet;
int main(int argc, char **argv) {
  int me, in;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &me);
  for (;;) {
    if (left > 1) left--; /* BUG: should be left > 0 */
    if (left == 0) {      /* guards the exit */
      OK(MPI_Barrier(MPI_COMM_WORLD));
      if (++quiet == 3) break;
    }
    OK(MPI_Send(&left, 1, MPI_INT, 1 - me, 0, MPI_COMM_WORLD));
    OK(MPI_Recv(&in, 1, MPI_INT, 1 - me, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE));
  }
  MPI_Finalize();
}
