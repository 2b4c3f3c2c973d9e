/* Preloaded into gdb, after Stopline's library. It presents the XSAVE area of the processor that
   IMITATED_PROCESSOR names: "amx" or "amd". Like the kernel, it refuses a short write with EFAULT. */
#define _GNU_SOURCE
#include <cpuid.h>
#include <dlfcn.h>
#include <elf.h>
#include <errno.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/uio.h>

enum { GET_SET = 0x4204, SET_SET = 0x4205 };
enum { HEADER_END = 576, TILES = 2752, AMX_BYTES = 11008, AMD_BYTES = 2440 };
enum { TILE_FLAGS_AT = 514, TILE_FLAGS = 6, TILE_PATTERN = 0x5a };
enum { COMPONENTS = 10 };

static const unsigned intel_offsets[COMPONENTS] = {0, 0, 576, 960, 1024, 1088, 1152, 1664, 0, 2688};
static const unsigned amd_offsets[COMPONENTS] = {0, 0, 576, 0, 0, 832, 896, 1408, 0, 2432};
static struct { unsigned size, offset; } host[COMPONENTS];
static int has_tiles;
static long (*next)(int, int, void*, void*);

__attribute__((constructor)) static void start(void) {
    const char* name = getenv("IMITATED_PROCESSOR");
    has_tiles = name != NULL && strcmp(name, "amx") == 0;
    *(void**)&next = dlsym(RTLD_NEXT, "ptrace");
    for (unsigned i = 2, unused; i < COMPONENTS; ++i) {
        __get_cpuid_count(0xd, i, &host[i].size, &host[i].offset, &unused, &unused);
    }
}

static void copy_components(char* real, char* shown, int writes) {
    const unsigned* offsets = has_tiles ? intel_offsets : amd_offsets;
    memcpy(writes ? real : shown, writes ? shown : real, HEADER_END);
    for (int i = 0; i < COMPONENTS; ++i) {
        char *one = real + host[i].offset, *other = shown + offsets[i];
        memcpy(writes ? one : other, writes ? other : one, offsets[i] != 0 ? host[i].size : 0);
    }
}

long ptrace(int request, int thread, void* set, void* data) {
    if ((request != GET_SET && request != SET_SET) || (uint32_t)(uintptr_t)set != NT_X86_XSTATE) {
        return next(request, thread, set, data);
    }
    char real[1 << 14] = {0}, shown[AMX_BYTES] = {0};
    struct iovec whole = {real, sizeof real}, *buffer = data;
    if (next(GET_SET, thread, set, &whole) != 0) {
        return -1;
    }
    const size_t size = has_tiles ? AMX_BYTES : AMD_BYTES;
    copy_components(real, shown, 0);
    if (has_tiles) {
        shown[TILE_FLAGS_AT] |= TILE_FLAGS;
        memset(shown + TILES, TILE_PATTERN, AMX_BYTES - TILES);
    } else {
        enum { ENABLED_AT = 464, MPX_FLAGS = 0x18 };
        shown[ENABLED_AT] &= ~MPX_FLAGS;
    }
    buffer->iov_len = buffer->iov_len < size ? buffer->iov_len : size;
    char* given = buffer->iov_base;
    if (request == GET_SET) {
        memcpy(given, shown, buffer->iov_len);
        return 0;
    }
    if (buffer->iov_len != size) {
        errno = EFAULT;
        return -1;
    }
    if (has_tiles && (given[TILE_FLAGS_AT] != shown[TILE_FLAGS_AT] ||
                      memcmp(given + TILES, shown + TILES, AMX_BYTES - TILES) != 0)) {
        abort(); /* the write would damage the tiles */
    }
    const char real_flags = real[TILE_FLAGS_AT];
    copy_components(real, given, 1);
    real[TILE_FLAGS_AT] = real_flags;
    return next(SET_SET, thread, set, &whole);
}
