// The tests edit this program so that it crashes, aborts or hangs before any of its calls differs.
#include <assert.h>
#include <mpi.h>
#include <stdio.h>
#include <stdlib.h>

#define NOINLINE __attribute__((noinline))
enum { N = 16 };

struct Block {
    int id;
    double mass;
    struct Block* next;
};

struct Block blocks[N];
int wanted, stride, parts, room, spare;
double target, total;

void (*finish)(void);

NOINLINE void halve(void) {
    total *= 0.5;
}

NOINLINE void plan(int step) {
    finish = halve;
    wanted = step + 3;
    stride = step + 1;
    parts = 4 - step;
    room = N + step;
    spare = 2 * step;
    target = 0.5 * step + 1;
}

NOINLINE struct Block* find(int id) {
    for (struct Block* block = blocks; block != NULL; block = block->next) {
        if (block->id == id) {
            return block;
        }
    }
    return NULL;
}

NOINLINE void chain(void) {
    MPI_Barrier(MPI_COMM_SELF);
    for (int i = 0; i < N; i++) {
        blocks[i] = (struct Block){i, 0.25 * i, i + 1 < N ? &blocks[i + 1] : NULL};
    }
}

NOINLINE void gather(void) {
    total += find(wanted)->mass;
    total += blocks[stride].mass;
    total += room / parts; /* NOLINT(bugprone-integer-division) */
}

NOINLINE void check(void) {
    assert(room >= N);
    if (spare < 0) {
        MPI_Abort(MPI_COMM_WORLD, 3);
    }
    if (spare > N) {
        exit(2);
    }
}

NOINLINE void relax(void) {
    double level = 0;
    while (level < target) {
        level = 0.5 * level + 2;
    }
    total += level;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    chain();
    total = find(1)->mass;
    for (int step = 0; step < 3; step++) {
        MPI_Barrier(MPI_COMM_WORLD);
        plan(step);
        check();
        gather();
        relax();
        finish();
    }
    MPI_Allreduce(MPI_IN_PLACE, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    printf("%g\n", total);
    MPI_Finalize();
    return 0;
}
