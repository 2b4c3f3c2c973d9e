/* With BAD, one of 50 weights is slightly wrong. Its term is neither the last nor one of the largest of their sum. */
#include <mpi.h>

#define APART __attribute__((noipa))
#define CELLS 50

#ifdef BAD
#define PLUS -
#else
#define PLUS + /* NOLINT(bugprone-macro-parentheses) */
#endif

double widths[CELLS], weights[CELLS], masses[CELLS], density = 2, margin = 0.25, mine, total;

APART static void weigh(void) {
    for (int i = 0; i < CELLS; i++) {
        weights[i] = widths[i] = i + 1;
    }
}

APART static void correct(int cell) {
    weights[cell] = widths[cell] PLUS margin; /* FAULT */
}

APART static void add(void) {
    for (int i = 0; i < CELLS; i++) {
        masses[i] = density * widths[i] * weights[i];
    }
    for (int i = 0; i < CELLS; i++) {
        mine += masses[i];
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    weigh();
    correct(30);
    add();
    MPI_Allreduce(&mine, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    return MPI_Finalize();
}
