// A rank that runs alone has no MPI for this call.
#include <mpi.h>
int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    MPI_Pcontrol(1);
    MPI_Finalize();
}
