/* Prints the definition that each reference of the generated references.h reaches. With Stopline, that is the
 * definition behind the wrapper. The arguments are the offsets and sizes of its two tables of definitions. */
#define _GNU_SOURCE
#include <dlfcn.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#ifdef LIBRARY
#define REFERENCE(id, name, version) extern char id[]; __asm__(".symver " #id ", " name "@" version);
#include "references.h"
#undef REFERENCE

struct next_function {
    void* address;
    const char* name;
};
struct __attribute__((aligned(64))) second_wrapper {
    void* (*address)(void);
    const char* names[2];
    void* definitions[2];
};

static void print(const char* name, const char* version, void* function, char** tables) {
    Dl_info module;
    dladdr(function, &module);
    const int wrapped = strstr(module.dli_fname, "libstopline") != NULL;
    if (wrapped) {
        void* const wrapper = function;
        /* Some wrappers keep their definition elsewhere, or call another function in its place. */
        function = dlsym(RTLD_NEXT, name);
        const struct next_function* next = (void*)((char*)module.dli_fbase + atol(tables[0]));
        for (size_t i = 0; i < atol(tables[1]) / sizeof *next; ++i) {
            if (strcmp(next[i].name, name) == 0) function = next[i].address;
        }
        const struct second_wrapper* second = (void*)((char*)module.dli_fbase + atol(tables[2]));
        for (size_t i = 0; i < atol(tables[3]) / sizeof *second; ++i) {
            if (second[i].address() == wrapper) function = second[i].definitions[0];
        }
        dladdr(function, &module);
    }
    printf("%s@%s %s+%#tx %d\n", name, version, module.dli_fname, (char*)function - (char*)module.dli_fbase, wrapped);
}

void print_bindings(char** tables) {
#define REFERENCE(id, name, version) print(name, version, id, tables);
#include "references.h"
}
#else
int main(int argc, char** argv) {
    void (*print_bindings)(char**) = dlsym(dlopen("libreferences.so", RTLD_LAZY), "print_bindings");
    print_bindings(argv + 1);
    return 0;
}
#endif
