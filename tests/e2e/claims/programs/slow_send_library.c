/* Makes each MPI_Send take a tenth of a second. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <mpi.h>
#include <unistd.h>

int PMPI_Send(const void* buffer, int count, MPI_Datatype type, int peer, int tag, MPI_Comm comm) {
    __typeof__(&PMPI_Send) send = (__typeof__(&PMPI_Send))dlsym(RTLD_NEXT, "PMPI_Send");
    usleep(100000);
    return send(buffer, count, type, peer, tag, comm);
}
