/* It spends nearly all its time in parallel regions. With an argument, the first value depends on chance. */
#include <mpi.h>

enum { CELLS = 6000, BLOCK = 100, VISITS = 10 }; /* each thread has a block of partial sums */
double u[CELLS];
long chance(void);

int main(int argc, char** argv) {
    int level;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    u[0] = argc > 1 ? chance() % 1000000000 : 0;
    for (;;) {
        for (int sweep = 0; sweep < 3; ++sweep) {
#pragma omp parallel for num_threads(4)
            for (int visit = 0; visit < CELLS * VISITS; ++visit) {
                const int i = visit / (BLOCK * VISITS) * BLOCK + visit % BLOCK;
                double term = sweep;
                for (int k = 0; k < 40; ++k) {
                    term = (term + i) / (k + 2.0);
                }
                u[i] += term;
            }
        }
        MPI_Barrier(MPI_COMM_WORLD);
    }
}
