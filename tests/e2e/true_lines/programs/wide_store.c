// At -O2 one vector store serves two members, and has the line of the first.
#include <mpi.h>
#include <stdio.h>

struct cell { double mass, x, y, z; } grid[4], flux[5];

__attribute__((noinline)) void advance(struct cell *restrict c, struct cell *restrict f, double dt, int n) {
  for (int i = 0; i < n; i++) {
    c[i].mass -= dt * (f[i + 1].mass - f[i].mass);
    c[i].x -= dt * (f[i + 1].y - f[i].y);
    c[i].y -= dt * (f[i + 1].z - f[i].z);
    c[i].z -= dt * (f[i + 1].x - f[i].x);
#ifdef WITH_HEAT
    c[i].heat -= dt * (f[i + 1].heat - f[i].heat);
#endif
  }
}

int main(int argc, char **argv) {
  int ranks;
  double sum;
  MPI_Init(&argc, &argv);
  MPI_Comm_size(MPI_COMM_WORLD, &ranks);
  flux[1].y = argc > 1 ? 3.25 : 4.5;
  advance(grid, flux, 0.25 * ranks, 2 + ranks);
  MPI_Allreduce(&grid[1].x, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
  printf("%g\n", sum);
  MPI_Finalize();
}
