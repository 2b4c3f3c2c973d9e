// An exchange is missing, and the wrong result then passes through a correct message.
#include <math.h>
#include <mpi.h>
#include <stdio.h>

enum { CELLS = 12 };
double u[CELLS + 2], r[CELLS + 2], s[CELLS + 2];
int n, me, ranks;

static void ghosts(double* a) {
    int left = me ? me - 1 : MPI_PROC_NULL, right = me + 1 < ranks ? me + 1 : MPI_PROC_NULL;
    MPI_Sendrecv(a + 1, 1, MPI_DOUBLE, left, 0, a + n + 1, 1, MPI_DOUBLE, right, 0, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    MPI_Sendrecv(a + n, 1, MPI_DOUBLE, right, 1, a, 1, MPI_DOUBLE, left, 1, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &me);
    MPI_Comm_size(MPI_COMM_WORLD, &ranks);
    n = CELLS / ranks;
    for (int i = 1; i <= n; i++)
        u[i] = 2 + sin(me * n + i);
    ghosts(u);
    for (int i = 1; i <= n; i++)
        u[i] = 1.01 * u[i];
    /* FAULT: ghosts(u) is missing here */
    for (int i = 1; i <= n; i++)
        r[i] = u[i + 1] + 0.5 * u[i];
    ghosts(r);
    for (int i = 1; i <= n; i++)
        s[i] = r[i - 1] + 0.1 * r[i];
    printf("%d: %g\n", me, s[1]); /* COMPARE */
    MPI_Finalize();
}
