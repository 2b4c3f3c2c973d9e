/* One wrong write in step 137 diffuses over the ring. The job notices the surplus only at its end. */
#include <mpi.h>
#include <stdio.h>
#include <unistd.h>

int n = 64;
double u[66], next[66];

int main(int argc, char **argv) {
    int rank, size;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const int left = (rank + size - 1) % size, right = (rank + 1) % size;
    for (int i = 1; i <= n; i++) u[i] = 1 + 0.25 * (rank - 1); /* so that mass flows between the ranks */
    for (int step = 1; step <= 6000; step++) {
        MPI_Sendrecv(&u[1], 1, MPI_DOUBLE, left, 0, &u[n + 1], 1, MPI_DOUBLE, right, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        MPI_Sendrecv(&u[n], 1, MPI_DOUBLE, right, 1, &u[0], 1, MPI_DOUBLE, left, 1, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        for (int i = 1; i <= n; i++) next[i] = u[i] + 0.4 * (u[i - 1] - 2 * u[i] + u[i + 1]);
        for (int i = 1; i <= n; i++) u[i] = next[i];
        if (rank == 1 && step == 137) u[20] += 0.5; /* BUG */
        usleep(step < 200 ? 12000 : 500);
    }
    double mine = 0, total;
    for (int i = 1; i <= n; i++) mine += u[i];
    MPI_Allreduce(&mine, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (total > size * n + 0.001) {
        if (rank == 0) printf("the mass is %.3f\n", total);
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    return MPI_Finalize();
}
