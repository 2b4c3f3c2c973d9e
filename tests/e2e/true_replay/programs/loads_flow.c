/* Loads a plugin. */
#include <dlfcn.h>
#include <mpi.h>

int main(int argc, char** argv) {
    double level = 0;
    MPI_Init(&argc, &argv);
    double (*advance)(double) = (double (*)(double))dlsym(dlopen("./plugin.so", RTLD_NOW), "advance");
    for (int step = 0; step < 4; step++) level = advance(level);
    return MPI_Finalize(); /* LAST */
}
