/* Preloaded into the unoptimised build, it gives the program's blocks the same addresses in each run, which MPI's own
 * allocations would disturb. No memory is reused, so each write to an address belongs to one block. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

void* __libc_malloc(size_t size); // NOLINT(bugprone-reserved-identifier)
void* __libc_calloc(size_t count, size_t size); // NOLINT(bugprone-reserved-identifier)
void* __libc_realloc(void* block, size_t size); // NOLINT(bugprone-reserved-identifier)
void __libc_free(void* block); // NOLINT(bugprone-reserved-identifier)

enum { ALIGNMENT = 16 };
static const uintptr_t heap = (uintptr_t)1 << 44, heap_bytes = (uintptr_t)1 << 34;
static uintptr_t used;
static int is_mapped, filling;

__attribute__((constructor)) static void map_heap(void) {
    const int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED_NOREPLACE;
    const char* byte = getenv("WITNESS_FILLING");
    filling = byte != NULL ? (int)strtol(byte, NULL, 10) : 0;
    is_mapped = mmap((void*)heap, heap_bytes, PROT_READ | PROT_WRITE, flags, -1, 0) != MAP_FAILED;
}

static int is_program(void* caller) {
    Dl_info file;
    return is_mapped && dladdr(caller, &file) != 0 &&
           (strcmp(file.dli_fname, program_invocation_name) == 0 || strstr(file.dli_fname, "libstdc++") != NULL);
}

static int is_own(void* block) {
    return (uintptr_t)block - heap < heap_bytes;
}

static void* allocate(size_t size) {
    const uintptr_t step = (size + 2 * ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    size_t* block = (size_t*)(heap + __atomic_fetch_add(&used, step, __ATOMIC_RELAXED) + ALIGNMENT);
    block[-1] = size;
    return block;
}

/* The filling differs between runs, so that they disagree about uninitialised values. As a real number it is
 * nearly zero, on which some programs rely. */
void* malloc(size_t size) {
    return is_program(__builtin_return_address(0)) ? memset(allocate(size), filling, size) : __libc_malloc(size);
}

void* calloc(size_t count, size_t size) {
    return is_program(__builtin_return_address(0)) ? allocate(count * size) : __libc_calloc(count, size);
}

void* realloc(void* block, size_t size) {
    if (!is_own(block)) {
        return block == NULL && is_program(__builtin_return_address(0)) ? allocate(size) : __libc_realloc(block, size);
    }
    const size_t old = ((size_t*)block)[-1];
    return memcpy(allocate(size), block, old < size ? old : size);
}

void free(void* block) {
    if (!is_own(block)) {
        __libc_free(block);
    }
}
