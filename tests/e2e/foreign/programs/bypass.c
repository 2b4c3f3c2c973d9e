/* A plug-in, and with PROGRAM its host. Rank 1 makes its calls through the plug-in. Usage: host PLUGIN [deep]
 * With LEAK, the plug-in leaves the message out. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>

#ifdef PROGRAM
int main(int argc, char** argv) {
    int rank, value = 7;
    void* plugin = dlopen(argv[1], RTLD_LAZY | (argc > 2 ? RTLD_DEEPBIND : 0));
    int (*receive)(MPI_Comm, MPI_Datatype) = dlsym(plugin, "receive");
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    if (rank == 0) {
        MPI_Send(&value, 1, MPI_INT, 1, 0, MPI_COMM_WORLD);
        MPI_Barrier(MPI_COMM_WORLD);
    } else {
        printf("result: %d\n", receive(MPI_COMM_WORLD, MPI_INT));
    }
    MPI_Bcast(&value, 1, MPI_INT, 0, MPI_COMM_WORLD);
    return MPI_Finalize();
}
#else
#ifdef BY_NEXT
#define CALL(function) ((__typeof__(function)*)dlsym(RTLD_NEXT, #function))
#else
#define CALL(function) function
#endif

int receive(MPI_Comm comm, MPI_Datatype type) {
    int value = 0;
#ifndef LEAK
    CALL(MPI_Recv)(&value, 1, type, 0, 0, comm, MPI_STATUS_IGNORE);
#endif
    CALL(MPI_Barrier)(comm);
    return value;
}
#endif
