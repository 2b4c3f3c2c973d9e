// At -O2 the call of abort lies in main.cold.
#include <mpi.h>
#include <stdlib.h>

struct state { int sum; };

__attribute__((noipa)) void add(struct state *state, int amount) {
  state->sum += amount;
}

int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  struct state state = {0};
  for (int i = 1; i < 10; i++) {
    add(&state, i);
    MPI_Barrier(MPI_COMM_WORLD);
    if (state.sum > 5)
      abort();
  }
  MPI_Finalize();
}
