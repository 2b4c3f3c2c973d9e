/* A profiling layer. It reaches MPI by the profiling name, or with BY_DLSYM through the loader. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>

int MPI_Barrier(MPI_Comm comm) {
#ifdef BY_DLSYM
    const int code = ((int (*)(MPI_Comm))dlsym(RTLD_NEXT, "MPI_Barrier"))(comm);
#else
    const int code = PMPI_Barrier(comm);
#endif
    puts("result: profiled");
    return code;
}
