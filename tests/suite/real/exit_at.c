/* Preloaded into a coverage build, it makes gcov write its counts at MPI_Init, or else at MPI_Finalize.
 * With ABORTS, it makes a job fail at MPI_Finalize, once all ranks have come there. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdlib.h>

#ifdef AT_INIT
int PMPI_Init(void) {
    exit(0);
}
int MPI_Init(void) __attribute__((alias("PMPI_Init")));
int MPI_Init_thread(void) __attribute__((alias("PMPI_Init")));
int PMPI_Init_thread(void) __attribute__((alias("PMPI_Init")));
#else
int PMPI_Finalize(void) {
    int (*finalize)(void) = NULL;
    *(void**)&finalize = dlsym(RTLD_NEXT, "PMPI_Finalize");
    const int status = finalize();
#ifdef ABORTS
    abort();
#endif
    exit(status);
}
#ifndef ABORTS
int MPI_Finalize(void) __attribute__((alias("PMPI_Finalize")));
#endif
#endif
