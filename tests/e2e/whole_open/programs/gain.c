/* A gain that is set early lets a level grow, until the job aborts. */
#include <mpi.h>
#include <unistd.h>

double gain = 1, level = 1;

int main(int argc, char** argv) {
    int rank;
    double largest;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (int step = 0; step < 5000; step++) {
        if (step == 10 && rank == 1) gain = 2;
        level *= gain;
        usleep(20000);
        MPI_Allreduce(&level, &largest, 1, MPI_DOUBLE, MPI_MAX, MPI_COMM_WORLD);
        if (largest > 1e30) MPI_Abort(MPI_COMM_WORLD, 3);
    }
    return MPI_Finalize();
}
