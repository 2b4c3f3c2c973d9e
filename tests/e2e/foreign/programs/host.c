/* Usage: host PLUGIN... Loads each plug-in for itself alone, as an interpreter does, and calls its work(). It prints which
 * names it finds in the global scope. mpi4py's wheels choose their MPI by these. */
#include <dlfcn.h>
#include <stdio.h>

static void look_up(const char* when) {
    const char* names[] = {"MPI_Get_version", "ompi_mpi_comm_self", "PMPI_Init", "mpi_init_"};
    for (int i = 0; i < 4; i++) {
        const int in_program = dlsym(dlopen(NULL, RTLD_NOW), names[i]) != NULL;
        const int failed = dlerror() != NULL;
        printf("result: %s %s %d %d %d\n", when, names[i], in_program, failed, dlsym(RTLD_DEFAULT, names[i]) != NULL);
    }
}

int main(int argc, char** argv) {
    look_up("before");
    for (int i = 1; i < argc; i++) {
        void* plugin = dlopen(argv[i], RTLD_NOW | RTLD_LOCAL);
        look_up("loaded");
        ((void (*)(void))dlsym(plugin, "work"))();
    }
    look_up("after");
    return 0;
}
