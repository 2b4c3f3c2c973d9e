// The first call of each MPI function makes the preloaded library look a name up.
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>

int main(int argc, char** argv) {
    int number;
    dlopen("./first.so", RTLD_NOW);
    MPI_Initialized(&number);
    printf("before: %.10s\n", dlerror());
    MPI_Init(&argc, &argv);
    dlopen("./second.so", RTLD_NOW);
    MPI_Comm_rank(MPI_COMM_WORLD, &number);
    MPI_Wtime();
    const char* text = dlerror();
    MPI_Comm_size(MPI_COMM_WORLD, &number);
    printf("kept: %.11s\n", text);
    printf("then: %s\n", dlerror() == NULL ? "none" : "an error");
    return MPI_Finalize();
}
