/* Faults that lie far behind their symptoms. The argument chooses one. */
#include <mpi.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

enum { kCells = 40 };
int rank, ranks, side = 700;
double field[kCells], next[kCells];

void say(const char *format, ...) {
  va_list rest;
  va_start(rest, format);
  if (rank == 0) vprintf(format, rest);
  va_end(rest);
}

void share(int *value) {
  if (ranks == 1) return;
  MPI_Bcast(value, 1, MPI_INT, 0, MPI_COMM_WORLD);
}

int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  MPI_Comm_rank(MPI_COMM_WORLD, &rank);
  MPI_Comm_size(MPI_COMM_WORLD, &ranks);
  const char *fault = argv[1];
  if (rank == 0) { /* NOLINT(bugprone-branch-clone) */
    share(&side);
  } else {
    share(&side);
    /* EXTRA */
  }
  MPI_Barrier(MPI_COMM_WORLD);
  double *source = malloc(2000 * sizeof *source); /* ALLOCATION */
  if (strcmp(fault, "unset") != 0) source[1000] = 0;
  if (strcmp(fault, "overflow") == 0) side *= 100;
  field[3] = side * side; /* AREA */
  field[4] = 1 + source[1000]; /* NOLINT(clang-analyzer-core.UndefinedBinaryOperatorResult) */
  for (int step = 0; step < 30; ++step) {
    for (int i = 1; i < kCells - 1; ++i) next[i] = (field[i - 1] + field[i] + field[i + 1]) / 3;
    memcpy(field, next, sizeof field);
    MPI_Barrier(MPI_COMM_WORLD);
  }
  if (rank == 0) printf("Error: %.9e\n", field[30]);
  if (strcmp(fault, "announced") == 0 && field[30] > 0) /* TEST */
    say("ERROR: the front is too fast\n");
  MPI_Finalize();
}
