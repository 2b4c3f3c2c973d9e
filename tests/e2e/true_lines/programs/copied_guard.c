// At -O2 the tests of `step` choose among three copies of the test of `rank`.
#include <mpi.h>

int total;
__attribute__((noinline)) void begin(int step) { total -= step; }
__attribute__((noinline)) void on_two(int step) {
  total += step;
}
__attribute__((noinline)) void end(int step) { total *= step; }

int main(int argc, char **argv) {
  int rank;
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  for (int step = 0; step < 20; step++) {
    if (step == 2)
      begin(step);
    if (rank == 2)
      on_two(step);
    if (step == 17)
      end(step);
    MPI_Barrier(MPI_COMM_WORLD);
  }
  MPI_Finalize();
}
