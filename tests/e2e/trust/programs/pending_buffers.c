// Buffers of pending receives that the library cannot follow. The argument chooses one.
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

enum { kLarge = 3 << 20 };
static int sent[kLarge], large[kLarge], used;

static void abandon_local(void) {
    int local[2000];
    MPI_Request request;
    MPI_Irecv(local, 2000, MPI_INT, 0, 9, MPI_COMM_SELF, &request);
}

int main(int argc, char** argv) {
    MPI_Request request;
    MPI_Init(&argc, &argv);
    sent[5] = 42;
    if (strcmp(argv[1], "invalid") == 0) {
        char* freed = malloc(200000);
        MPI_Irecv(freed, 200000, MPI_CHAR, 0, 9, MPI_COMM_SELF, &request);
        free(freed);
        abandon_local();
        int* pages = mmap(0, 3 * 4096, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
        mprotect(pages + 1024, 4096, PROT_NONE);
        MPI_Irecv(pages, 3 * 1024, MPI_INT, 0, 0, MPI_COMM_SELF, &request);
        MPI_Send(sent, 6, MPI_INT, 0, 0, MPI_COMM_SELF);
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        used = pages[5];
    } else if (strcmp(argv[1], "empty") == 0) {
        MPI_Request all[4];
        MPI_Recv_init(large, 1, MPI_INT, MPI_PROC_NULL, 0, MPI_COMM_SELF, &all[0]);
        MPI_Send_init(sent, 1, MPI_INT, MPI_PROC_NULL, 0, MPI_COMM_SELF, &all[1]);
        MPI_Recv_init(large, 0, MPI_INT, 0, 0, MPI_COMM_SELF, &all[2]);
        MPI_Send_init(sent, 0, MPI_INT, 0, 0, MPI_COMM_SELF, &all[3]);
        for (int step = 0; step < 3; step++) {
            MPI_Startall(4, all);
            MPI_Waitall(4, all, MPI_STATUSES_IGNORE);
        }
    } else {
        MPI_Irecv(large, kLarge, MPI_INT, 0, 0, MPI_COMM_SELF, &request);
        MPI_Send(sent, kLarge, MPI_INT, 0, 0, MPI_COMM_SELF);
        if (strcmp(argv[1], "early") == 0) used = large[5]; // EARLY
        MPI_Wait(&request, MPI_STATUS_IGNORE);
        used = large[5];
    }
    printf("used %d\n", used);
    return MPI_Finalize();
}
