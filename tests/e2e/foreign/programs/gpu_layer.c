/* Imitates a GPU-aware MPI, as a layer in front of the real one. The processor cannot access the addresses that
 * device_allocate() returns. Only this layer knows the memory behind them. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <mpi.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/syscall.h>
#include <unistd.h>

enum { BYTES = 1 << 16 };
static char *device, memory[BYTES];
static size_t used;

/* `where` is "reserved" as with CUDA, "outside" as with Level Zero, "heap" for a protected allocation, or "reused"
 * for the addresses of `host`, a mapping of BYTES bytes. */
void device_start(const char* where, void* host) {
    if (strcmp(where, "outside") == 0) {
        device = (char*)0xff00ffffff000000;
    } else if (strcmp(where, "heap") == 0) {
        device = aligned_alloc(4096, BYTES);
        mprotect(device, BYTES, PROT_NONE);
    } else {
        const int reused = strcmp(where, "reused") == 0;
        device = mmap(reused ? host : NULL, BYTES, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | (reused ? MAP_FIXED : 0), -1, 0);
    }
}

void* device_allocate(size_t bytes) {
    used += bytes;
    return device + used - bytes;
}

static void* behind(const void* pointer) {
    const size_t offset = (size_t)pointer - (size_t)device;
    return device != NULL && offset < BYTES ? memory + offset : (void*)pointer;
}

void device_copy(void* to, const void* from, size_t bytes) {
    memcpy(behind(to), behind(from), bytes);
}

#define NEXT(name) ((__typeof__(PMPI_##name)*)dlsym(RTLD_NEXT, "PMPI_" #name))
#define LAYER(name, parameters, arguments)                       \
    int PMPI_##name parameters { return NEXT(name) arguments; } /* NOLINT(bugprone-macro-parentheses) */ \
    int MPI_##name parameters __attribute__((alias("PMPI_" #name)));

/* As UCX's call of cuInit does, MPI_Init opens the device file $DRIVER and maps its registers. */
static int driver = -1;
int PMPI_Init(int* argc, char*** argv) {
    if (getenv("DRIVER") != NULL) {
        driver = open(getenv("DRIVER"), O_RDWR);
        if (mmap(NULL, BYTES, PROT_WRITE, MAP_SHARED, driver, 0) == MAP_FAILED) {
            abort();
        }
    }
    return NEXT(Init)(argc, argv);
}
int MPI_Init(int* argc, char*** argv) __attribute__((alias("PMPI_Init")));

void device_create_context(void) {
    syscall(SYS_mmap, NULL, BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, driver, 0L);
}

#define DATA int count, MPI_Datatype type
#define PEER int peer, int tag, MPI_Comm comm

LAYER(Isend, (const void* b, DATA, PEER, MPI_Request* r), (behind(b), count, type, peer, tag, comm, r))
LAYER(Irecv, (void* b, DATA, PEER, MPI_Request* r), (behind(b), count, type, peer, tag, comm, r))
LAYER(Send_init, (const void* b, DATA, PEER, MPI_Request* r), (behind(b), count, type, peer, tag, comm, r))
LAYER(Allreduce, (const void* s, void* b, DATA, MPI_Op op, MPI_Comm comm), (behind(s), behind(b), count, type, op, comm))
LAYER(Pack, (const void* s, DATA, void* b, int size, int* at, MPI_Comm comm),
      (behind(s), count, type, behind(b), size, at, comm))
LAYER(File_write_at, (MPI_File f, MPI_Offset at, const void* b, DATA, MPI_Status* s), (f, at, behind(b), count, type, s))
LAYER(File_read_at, (MPI_File f, MPI_Offset at, void* b, DATA, MPI_Status* s), (f, at, behind(b), count, type, s))
LAYER(Win_create, (void* b, MPI_Aint size, int unit, MPI_Info info, MPI_Comm comm, MPI_Win* win),
      (behind(b), size, unit, info, comm, win))

/* A datatype with absolute addresses can reach the device, which becomes readable for this call alone. */
int PMPI_Send(const void* b, DATA, PEER) {
    syscall(SYS_mprotect, device, BYTES, PROT_READ | PROT_WRITE);
    memcpy(device, memory, BYTES);
    const int result = NEXT(Send)(b, count, type, peer, tag, comm);
    syscall(SYS_mprotect, device, BYTES, PROT_NONE);
    return result;
}
int MPI_Send(const void* b, DATA, PEER) __attribute__((alias("PMPI_Send")));
