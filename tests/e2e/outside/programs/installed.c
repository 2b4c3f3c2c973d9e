/* Loads an installed library with its dependency, and later that dependency by another name. */
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>

static volatile long digest;

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    void* library = dlopen("./lib/libouter.so", RTLD_NOW);
    digest = *(int*)dlsym(library, "outer");
    for (int i = 0; i < 6; i++) {
        MPI_Barrier(MPI_COMM_WORLD);
    }
    digest += *(int*)dlsym(dlopen("libalias.so", RTLD_NOW), "inner");
    MPI_Barrier(MPI_COMM_WORLD);
    printf("digest %ld\n", digest); /* LATE */
    return MPI_Finalize();
}
