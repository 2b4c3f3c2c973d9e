/* The unset part of a union is copied from the stack, where only the live rank has left addresses. */
#include <mpi.h>
#include <stdint.h>
#include <stdlib.h>
#include <sys/syscall.h>
#include <unistd.h>

union Shape {
    int small;
    int large[16];
} *kept;
int count;

static int is_live(void) {
    return syscall(SYS_getpid) == getpid();
}

static void litter(int live) {
    volatile uintptr_t slots[32];
    for (int i = 0; i < 32; ++i) {
        slots[i] = live ? (uintptr_t)&slots[i] : 0;
    }
}

static void copy(union Shape* to) {
    union Shape shape;
    shape.small = 7;
    *to = shape;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    kept = malloc(sizeof *kept);
    litter(is_live());
    copy(kept);
    count = argc > 1 && is_live();
    return MPI_Finalize();
}
