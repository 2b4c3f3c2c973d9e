// Two coupled programs disagree on the coupling period, so the ocean waits for more answers than the air sends.
#include <mpi.h>
int main(int argc, char **argv) {
  MPI_Comm own;
  double t = 290, flux = 0;
  MPI_Init(&argc, &argv);
#ifdef OCEAN
  MPI_Comm_split(MPI_COMM_WORLD, 0, 0, &own);
  for (int step = 1; step <= 6; step++) {
    MPI_Send(&t, 1, MPI_DOUBLE, 1, 1, MPI_COMM_WORLD);
    MPI_Recv(&flux, 1, MPI_DOUBLE, 1, 2, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
    t += flux;
  }
#else
  int period = 2;
  MPI_Comm_split(MPI_COMM_WORLD, 1, 0, &own);
  for (int step = 1; step <= 6; step++) {
    if (step % period == 0) {  // A
      MPI_Recv(&t, 1, MPI_DOUBLE, 0, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
      flux = (280 - t) / 50;
      MPI_Send(&flux, 1, MPI_DOUBLE, 0, 2, MPI_COMM_WORLD);
    }
  }
#endif
  MPI_Comm_free(&own);
  return MPI_Finalize();
}
