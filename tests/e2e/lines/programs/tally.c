/* Only the entry of tally() has its argument. */
#include <mpi.h>
volatile double sink;
__attribute__((noipa)) double half(double a) { return a / 2; }

__attribute__((noipa)) void tally(double limit) {
  double spent = half(limit);
  double twice = half(spent) * 8;
  sink = twice;
  sink = twice + sink; /* LATE */
}

int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  for (int i = 0; i < 100000; i++) tally(i);
  MPI_Finalize();
}
