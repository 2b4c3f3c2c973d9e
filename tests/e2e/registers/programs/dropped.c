/* Locals that the optimiser drops. The first argument chooses the case. */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

#define OPAQUE __attribute__((noipa))

struct Pair {
    double x, y;
};

volatile double seen;
double weights[4] = {1.5, 2.5, 3.5, 4.5};

OPAQUE double pass(double value) {
    return seen = value;
}
OPAQUE int passInt(int value) {
    return value;
}
OPAQUE void* passPointer(void* pointer) {
    return pointer;
}
OPAQUE void stop(void) {
    seen = 0;
}

OPAQUE void straight(double scale, int count) {
    double product = pass(scale * count);
    struct Pair pair = {product + 1, product * 2};
    pass(pair.x + pair.y); /* USED */
    double* block = passPointer(malloc(80));
    seen = (double)(size_t)passPointer(block);
    MPI_Barrier(MPI_COMM_WORLD);
    stop(); /* STRAIGHT */
    double later = pass(7);
    pass(later + 1);
}

OPAQUE void iterations(int count) {
    double carried = 0;
    for (int i = 0; i < count; ++i) {
        double early = pass(10 * i);
        pass(early + 1); /* EARLY */
        if (passInt(i) == count - 2) {
            stop(); /* ITERATION */
        }
        double late = pass(100 * i);
        carried = pass(late + 1);
        pass(carried + 1); /* CARRIED */
    }
}

OPAQUE void changed(double start) {
    double root = pass(start);
    pass(root + 1);
    root = __builtin_cbrt(seen); /* UNKEPT */
    stop();                      /* CHANGED */
    seen = 3;
    (void)root;
}

static inline __attribute__((always_inline)) void inlined(int number) {
    double own = 0;
    if (passInt(number % 2)) {
        own = pass(number * 0.5);
    }
    pass(own + 1);
    stop(); /* INLINED */
    seen = 1;
}

OPAQUE void instances(int count) {
    inlined(1);
    for (int i = 3; i < count; ++i) {
        inlined(i);
    }
}

OPAQUE void recursive(int depth) {
    double level = pass(depth * 1.5);
    pass(level + 1);
    if (depth > 0) {
        recursive(depth - 1);
    }
    if (passInt(depth) == 2) {
        stop(); /* RECURSIVE */
    }
    seen = 2;
}

OPAQUE void merged(int rank) {
    int first = passInt(rank + 40); /* FIRST */
    int second = first;
    int next = first + 1;
    stop(); /* MERGED */
    seen = weights[first - 39] + second + next; /* SUM */
}

OPAQUE void team(void) {
#pragma omp parallel for num_threads(2) schedule(static)
    for (int i = 0; i < 4000; ++i) {
        double square = pass((double)i * i);
        pass(square + 1);
        if (passInt(i) == 3000) {
            stop(); /* TEAM */
        }
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int rank = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    double setting = pass(rank + 0.25);
    pass(setting + 1); /* SETTING */
    if (strcmp(argv[1], "team") == 0) {
        team();
    }
    straight(0.5, 3);
    straight(1.5, 4 + rank);
    iterations(atoi(argv[1]) + 2);
    changed(26);
    instances(6);
    recursive(3);
    merged(rank);
    for (int step = 0; step < 3000; ++step) {
        MPI_Barrier(MPI_COMM_WORLD);
    }
    stop(); /* END */
    MPI_Finalize();
    return 0;
}
