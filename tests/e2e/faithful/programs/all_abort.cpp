// All ranks abort at once, so the first abort pauses ranks that are already stopping.
#include <mpi.h>

struct Field {
    double values[2] = {1, 2};
    double& at(int index) { return values[index]; }
};

int main(int argc, char** argv) {
    Field field;
    MPI_Init(&argc, &argv);
    MPI_Barrier(MPI_COMM_WORLD);
    if (field.at(1) > 0) {
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
}
