// A value that differs in a replay goes only to the place that the argument names.
#include <mpi.h>
#include <stdio.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

struct padded {
    char kind;
    double value;
};

static void scribble(void) {
    volatile long rest[400];
    for (int i = 0; i < 400; i++) rest[i] = syscall(SYS_gettid) << 8;
}

static void send_padding(void) {
    struct padded all[40];
    for (int i = 0; i < 40; i++) all[i].kind = 'a', all[i].value = i;
    MPI_Bcast(all, sizeof all, MPI_BYTE, 0, MPI_COMM_SELF);
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    if (strcmp(argv[1], "padding") == 0) {
        scribble();
        MPI_Barrier(MPI_COMM_WORLD);
        send_padding();
    } else {
        FILE* file = strcmp(argv[1], "output") == 0 ? stdout : fopen("result", "w");
        fprintf(file, "%9ld%c\n", syscall(SYS_gettid), strcmp(argv[1], "binary") == 0 ? 0 : ' ');
        fflush(file);
    }
    MPI_Barrier(MPI_COMM_WORLD); // AFTER
    return MPI_Finalize();
}
