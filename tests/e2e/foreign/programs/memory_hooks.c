/* Asks UCX whether it saw free() unmap a block, as its cache of RDMA registrations must. Then maps a file. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <fcntl.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/mman.h>

enum { kUnmapped = 1 << 17, kOnlyListen = 1 << 24, kBytes = 64 << 20 };

struct Range {
    void* start;
    size_t bytes;
};

static volatile int unmapped;

static void count(int event, const struct Range* range, void* unused) {
    (void)unused;
    unmapped += event == kUnmapped && range->bytes >= kBytes;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int (*listen)(int, int, void*, void*) = dlsym(RTLD_DEFAULT, "ucm_set_event_handler");
    if (listen == NULL || listen(kUnmapped | kOnlyListen, 0, count, NULL) != 0) {
        return 3;
    }
    void* volatile block = malloc(kBytes);
    free(block);
    const char* text = mmap(NULL, 1, PROT_READ, MAP_PRIVATE, open("in.txt", O_RDONLY), 0);
    printf("result: unmapped %d, read %c\n", unmapped, text == MAP_FAILED ? '?' : text[0]);
    return MPI_Finalize();
}
