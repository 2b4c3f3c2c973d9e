/* With -DFIRST or -DSECOND a library; otherwise a program that loads both at one address. */
#if defined FIRST
int model(int n) {
    return n + 3;
}
#elif defined SECOND
int model(int n) {
    return n + 7; /* SECOND */
}
#else
#include <dlfcn.h>
#include <mpi.h>
int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int n = 1; n <= 2; n++) {
        void* library = dlopen(n == 1 ? "./first.so" : "./second.so", RTLD_NOW);
        ((int (*)(int))dlsym(library, "model"))(n);
        MPI_Barrier(MPI_COMM_WORLD);
        if (n == 1) dlclose(library);
    }
    MPI_Finalize(); /* LAST */
}
#endif
