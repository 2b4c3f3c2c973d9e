/* A library between Stopline and MPI. It delays a thread's return from a wait while the program's flag is set. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <mpi.h>
#include <unistd.h>

__thread const volatile int* stall_while;

int PMPI_Wait(MPI_Request* request, MPI_Status* status) {
    int (*next)(MPI_Request*, MPI_Status*) = dlsym(RTLD_NEXT, "PMPI_Wait");
    const int result = next(request, status);
    while (stall_while && *stall_while) usleep(1000);
    return result;
}

int MPI_Wait(MPI_Request* request, MPI_Status* status) __attribute__((alias("PMPI_Wait")));
