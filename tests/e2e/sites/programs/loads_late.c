/* Usage: loads_late LIBRARY. Calls the `main` of a library that it loads for itself, as Python loads mpi4py. */
#include <dlfcn.h>
#include <stdio.h>

int main(int argc, char** argv) {
    void* library = dlopen(argv[1], RTLD_NOW | RTLD_LOCAL);
    if (library == NULL) {
        puts(dlerror());
        return 2;
    }
    return ((int (*)(int, char**))dlsym(library, "main"))(argc - 1, argv + 1);
}
