/* Usage: generated KIND. Each step compiles and loads a kernel, whose file does not last. */
#include <dlfcn.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static volatile long digest;
static void* volatile block;
static volatile int step;
static int rank;

static void run(const char* command, int number, const char* path) {
    char line[400];
    snprintf(line, sizeof line, command, number, path, path, path);
    if (system(line) != 0) {
        MPI_Abort(MPI_COMM_WORLD, 2);
    }
}

#define COMPILE                                                                                              \
    "echo 'static int base; __attribute__((constructor)) static void start(void) { base = 100; }"           \
    " int kernel(void) { return base + %d; }' | cc -shared -fPIC -x c - -o "

static void* generate(const char* kind) {
    char path[64];
    const int one_name = strcmp(kind, "overwritten") == 0;
    snprintf(path, sizeof path, "./kernel%d-%d.so", rank, one_name ? 0 : step);
    if (strcmp(kind, "cached") == 0 && dlopen(path, RTLD_NOW) == NULL) { /* a replay finds the file */
        digest += (long)strlen(dlerror()) > 0 ? 7 : 0;
    }
    /* cp keeps the inode, so it changes the pages of every process that has the library. */
    run(one_name ? COMPILE "%s.new && cp %s.new %s" : COMPILE "%s", step, path);
    void* library = dlopen(path, RTLD_NOW);
    if (strcmp(kind, "deleted") == 0) {
        unlink(path);
        digest += dlopen(path, RTLD_NOW) == library ? 0 : 1000000;
    }
    return library;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    for (step = 0; step < 3; step++) {
        void* library = generate(argv[1]);
        for (int i = 0; i < 4; i++) {
            MPI_Barrier(MPI_COMM_WORLD);
            digest = 2 * digest + ((int (*)(void))dlsym(library, "kernel"))();
        }
        if (strcmp(argv[1], "overwritten") == 0) {
            dlclose(library);
        }
    }
    block = malloc(40);
    MPI_Barrier(MPI_COMM_WORLD);
    printf("digest %ld\n", digest); /* LATE */
    return MPI_Finalize();
}
