// Puts red zones around each block, and stops the program for memory_names_test.cpp.
#include <signal.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>
#include <unistd.h>

enum { kRedZone = 48 };

void* __libc_calloc(size_t count, size_t size); /* NOLINT(bugprone-reserved-identifier) */

static size_t* sizeOf(const void* block) {
    return (size_t*)block - 1;
}

void* malloc(size_t size) {
    char* block = (char*)__libc_calloc(1, size + 2 * kRedZone) + kRedZone;
    *sizeOf(block) = size;
    return block;
}

void* calloc(size_t count, size_t size) {
    return malloc(count * size);
}

void* realloc(void* old, size_t size) {
    void* block = malloc(size);
    return old == NULL ? block : memcpy(block, old, size < *sizeOf(old) ? size : *sizeOf(old));
}

void free(void* block) {
    (void)block;
}

/// `block` is null for memory outside the heap.
void ask(const void* block, const void* address) {
    const uintptr_t words[] = {(uintptr_t)address, (uintptr_t)block,
                               block != NULL ? (uintptr_t)block + *sizeOf(block) : 0};
    if (write(STDOUT_FILENO, words, sizeof words) == sizeof words) {
        raise(SIGSTOP);
    }
}
