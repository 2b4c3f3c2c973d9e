/* The time loop has no counter that outlives the optimiser, and begins with a nest of loops. */
#include <mpi.h>
#include <stdlib.h>

int cells = 40;
double force[40], place[40], sum;
float done;

int main(int argc, char** argv) {
    int left = 0;
    MPI_Init(&argc, &argv);
    while (++left <= 30) {
        for (int i = 0; i < cells; i++) {
            if (i >= argc * 100) continue;
            for (int j = 0; j < cells; j++) {
                if (i == j) continue;
                force[i] += place[j] - place[i];
            }
        }
        done += 1;
        MPI_Allreduce(force, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    }
    abort();
}
