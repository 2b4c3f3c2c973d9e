/* The first thread of a team waits for the second one. */
#include <mpi.h>
#include <omp.h>
#include <stdatomic.h>
#include <unistd.h>

int main(int argc, char** argv) {
    static atomic_int arrived;
    MPI_Init(&argc, &argv);
#pragma omp parallel num_threads(2)
    for (++arrived; arrived < omp_get_num_threads();) usleep(10000);
    return MPI_Finalize();
}
