/* A local variable is unset on rank 1, and its register still has a pointer of main. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#define APART __attribute__((noipa))
struct model { int size; double weight[4000]; };
int me;
APART void prepare(struct model *m) { m->size = 3; }
APART void report(struct model *m) {
  FILE *log;
  if (me == 0) log = tmpfile();
  for (int i = 0; i < m->size; i++)
    if (me == 0) fprintf(log, "%d\n", i);
  fclose(log); /* NOLINT(clang-analyzer-core.CallAndMessage) */ /* BUG: log is set on rank 0 only */
  m->size = 0;
}
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &me);
  struct model *m = malloc(sizeof *m), *n = malloc(sizeof *n), *o = malloc(sizeof *o);
  prepare(m), prepare(n), prepare(o);
  report(m);
  free(m), free(n), free(o);
  MPI_Finalize();
}
