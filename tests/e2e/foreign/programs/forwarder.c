/* A layer with both names of a function. It reaches MPI through a handle, as translators between ABIs do. */
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>

int PMPI_Barrier(MPI_Comm comm) {
    puts("result: forwarded");
    return ((int (*)(MPI_Comm))dlsym(dlopen("./libplugin.so", RTLD_NOW), "PMPI_Barrier"))(comm);
}
int MPI_Barrier(MPI_Comm comm) __attribute__((alias("PMPI_Barrier")));
