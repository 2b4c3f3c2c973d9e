/* A dlsym that uses the allocation function of DLSYM_ALLOCATES, as glibc's used calloc before 2.34.
   It needs optimisation: only a tail call keeps the caller, on which RTLD_NEXT depends. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <malloc.h>
#include <stdlib.h>
#include <string.h>

__attribute__((noinline)) static void* allocate(const char* function) {
    void* block = NULL;
    if (strcmp(function, "malloc") == 0) {
        block = malloc(64);
    } else if (strcmp(function, "calloc") == 0) {
        block = calloc(1, 64);
    } else if (strcmp(function, "realloc") == 0) {
        block = realloc(NULL, 64);
    } else if (strcmp(function, "aligned_alloc") == 0) {
        block = aligned_alloc(64, 64);
    } else if (strcmp(function, "memalign") == 0) {
        block = memalign(64, 64);
    } else if (strcmp(function, "posix_memalign") == 0 && posix_memalign(&block, 64, 64) != 0) {
        block = NULL;
    }
    return block;
}

void* dlsym(void* handle, const char* name) {
    static void* (*next)(void*, const char*);
    const char* function = getenv("DLSYM_ALLOCATES");
    void* block = allocate(function ? function : "");
    if (block && malloc_usable_size(block) < 64) {
        abort();
    }
    free(block);
    if (!next) {
        *(void**)&next = dlvsym(RTLD_NEXT, "dlsym", "GLIBC_2.2.5");
    }
    return next(handle, name);
}
