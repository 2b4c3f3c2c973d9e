#include <mpi.h>

#include <cstdio>

int count = 100;

namespace timers {
int count = 7;
}

struct Pair {
    int first, second;
};

[[gnu::noinline]] void report(int round) {
    const Pair pair{1, 5 * round};
    std::printf("%d\n", count); /* BEFORE */
    const int count = pair.second + timers::count;
    std::printf("%d\n", count); /* AFTER */
}

[[gnu::noinline]] void add(int rounds) {
    for (int i = 0; i < rounds; ++i) {
        count = 3 * count + i;
        timers::count ^= count; /* LOOP */
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int round = 1; round <= 3; ++round) {
        report(round);
    }
    add(argc + 2);
    MPI_Finalize();
}
