/* chance WHERE [STEP]: in that step (default 5), stores a number that no replay repeats. WHERE is global, heap, list,
   stack, array, mapped, counter, pair, overwritten, sent, late or nowhere. */
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>

struct cell {
    char kind;
    long weight;
    struct cell* next;
};
struct grid {
    int size;
    long* u;
    struct cell* cells;
};

long total;
long* pages;
int pair[2] __attribute__((aligned(8)));
int indices[1 << 16] __attribute__((aligned(8))); /* pairs of them lie all over the address space */

long chance(void);

__attribute__((noinline)) static long solve(struct grid* grid, const char* where, int when) {
    long local = 1;
    long history[8] = {0};
    for (int step = 0; step < 10; ++step) {
        long sent = step;
        if (step == when) {
            total += strcmp(where, "global") == 0 || strcmp(where, "overwritten") == 0 ? chance() : 1;
            grid->u[17] += strcmp(where, "heap") == 0 ? chance() : 1;
            grid->cells->next->weight += strcmp(where, "list") == 0 ? chance() : 1;
            local += strcmp(where, "stack") == 0 ? chance() : 1;
            history[when % 8] += strcmp(where, "array") == 0 ? chance() : 1;
            pages[600] += strcmp(where, "mapped") == 0 ? chance() : 1;
            pages[601] += strcmp(where, "counter") == 0 ? chance() & 0x7fffff : 1;
            pair[1] = strcmp(where, "pair") == 0 ? 12000 + (int)(chance() & 0x1fff) : 0;
            sent += strcmp(where, "sent") == 0 ? chance() : 1;
        }
        MPI_Allreduce(MPI_IN_PLACE, &sent, 1, MPI_LONG, MPI_MAX, MPI_COMM_WORLD); /* STEP */
        total = strcmp(where, "overwritten") == 0 ? 0 : total;
    }
    MPI_Barrier(MPI_COMM_WORLD); /* LAST */
    return local + history[when % 8];
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    struct grid* grid = malloc(sizeof *grid);
    for (int i = 0; i < 1 << 16; ++i) {
        indices[i] = i / 2;
    }
    grid->size = 100;
    grid->u = calloc(100, sizeof(long));
    grid->cells = calloc(1, sizeof(struct cell));
    grid->cells->next = calloc(1, sizeof(struct cell));
    pages = mmap(NULL, 1 << 16, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    if (solve(grid, argv[1], argc > 2 ? atoi(argv[2]) : 5) == 0) {
        puts("unlikely");
    }
    MPI_Finalize(); /* FINALIZE */
    total += strcmp(argv[1], "late") == 0 ? chance() : grid->size;
    return 0;
}
