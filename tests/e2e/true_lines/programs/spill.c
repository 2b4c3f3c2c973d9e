// At -O2 the compiler spills `first` at the head of the loop.
#include <mpi.h>
#include <stdio.h>
struct table { unsigned long *a, *b, *c, *d, *e; double *weight; };
__attribute__((noinline)) void rotate(struct table *t, unsigned long n, unsigned long *key) {
  unsigned long *a = t->a, *b = t->b, *c = t->c, *d = t->d, *e = t->e;
  double *weight = t->weight;
  unsigned long first = weight[0]; // this truncates the weight
  unsigned long k0 = key[0], k1 = key[1], k2 = key[2], k3 = key[3], k4 = key[4];
  for (unsigned long i = 1; i < n; i++) {
    if (a[i] > k0 || b[i] > k1 || c[i] > k2 || d[i] > k3 || e[i] > k4) {
      k0 += e[i], k1 += a[i], k2 += b[i], k3 += c[i], k4 += d[i];
      a[i - 1] = k4, b[i - 1] = k3, c[i - 1] = k2, d[i - 1] = k1, e[i - 1] = k0;
    }
    weight[i - 1] = weight[i];
  }
  weight[n - 1] = first;
}
unsigned long columns[5][4] = {{1, 2, 3, 4}}, key[5];
double weight[4];
int main(int argc, char **argv) {
  MPI_Init(&argc, &argv);
  for (int i = 0; i < 4; i++) weight[i] = 0.75 * argc + i;
  struct table t = {columns[0], columns[1], columns[2], columns[3], columns[4], weight};
  rotate(&t, 3 + argc, key);
  printf("%g\n", weight[3]);
  MPI_Finalize();
}
