/* With -DPLUGIN, this is the library that the program loads after MPI_Init. */
#ifdef PLUGIN
void grow(double* u) {
    u[0] = 2 * u[0] + 1;
}
#else
#include <dlfcn.h>
#include <mpi.h>

static double u[1];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    void (*grow)(double*) = dlsym(dlopen("./plugin.so", RTLD_NOW), "grow");
    for (int step = 0; step < 3; ++step) {
        grow(u);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
}
#endif
