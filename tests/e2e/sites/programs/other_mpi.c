/* With -DLIBRARY, an MPI for one rank that is of no known family. Its handles are addresses, and it checks them.
 * Otherwise its program. */
#include <stdio.h>

typedef struct Object* Handle;
extern struct Object world;
int MPI_Init(int* argc, char*** argv);
int MPI_Comm_size(Handle comm, int* size);
int MPI_Barrier(Handle comm);
int MPI_Finalize(void);

#ifdef LIBRARY
struct Object {
    int size;
} world = {1};

int PMPI_Init(int* argc, char*** argv) {
    return 0;
}
int PMPI_Comm_size(Handle comm, int* size) {
    *size = comm->size;
    return 0;
}
int PMPI_Barrier(Handle comm) {
    return comm->size - 1;
}
int PMPI_Finalize(void) {
    return 0;
}
#pragma weak MPI_Init = PMPI_Init
#pragma weak MPI_Comm_size = PMPI_Comm_size
#pragma weak MPI_Barrier = PMPI_Barrier
#pragma weak MPI_Finalize = PMPI_Finalize
#else
int main(int argc, char** argv) {
    int size = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_size(&world, &size);
    size += MPI_Barrier(&world); /* BARRIER */
    printf("result: size %d\n", size); /* PRINT */
    return MPI_Finalize();
}
#endif
