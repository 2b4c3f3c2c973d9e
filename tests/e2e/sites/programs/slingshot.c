/* Stands between Stopline and MPICH, and treats memory as libfabric's provider for Slingshot does: it excludes an
 * event queue from forks. MPI_Alloc_mem lends a part of that mapping. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <mpi.h>
#include <stddef.h>
#include <sys/mman.h>

enum { BYTES = 2 << 20 };
static char* queue;

int PMPI_Init(int* argc, char*** argv) {
    queue = mmap(NULL, BYTES, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    madvise(queue, BYTES, MADV_DONTFORK);
    return ((int (*)(int*, char***))dlsym(RTLD_NEXT, "PMPI_Init"))(argc, argv);
}

int PMPI_Alloc_mem(MPI_Aint size, MPI_Info info, void* result) {
    *(void**)result = queue;
    return MPI_SUCCESS;
}
