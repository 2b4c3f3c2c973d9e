#include <mpi.h>

#include <cstdio>
#include <memory>

int limit = 1;
int totals[2] = {5, 6};
struct {
    int sum = 100, other = 2;
} tally;
volatile int turn = 3;

struct Solver {
    static inline int limit = 50; // unused, and so not described
    int used[2] = {turn, turn}, unused = turn + 4;

    [[gnu::noinline, gnu::noclone]] void run() {
        std::printf("%d\n", used[turn % 2]); /* METHOD */
        turn = 3;
    }
};

[[gnu::noipa]] void fill(double* values) {
    values[5] = 5.5;
}

[[gnu::noipa]] void scale(int n) {
    std::unique_ptr<double[]> factor(new double[n]);
    fill(factor.get());
    turn = int(factor[5]) - 2; /* FILLED */
}

inline void show([[maybe_unused]] int given) { // its variables take the registers of the argument in main()
    const int a = turn, b = turn, c = turn;    /* FIRST */
    std::puts("first");
    std::puts("second"); /* INLINED */
    turn = a + b - c;
}

[[gnu::noipa]] void pass(int number) {
    std::puts("passing");
    show(number); /* CALL */
}

[[gnu::noipa]] void accumulate(int rounds) {
    for (int i = 0; i < rounds; ++i) {
        tally.sum = 3 * tally.sum + i;
        totals[1] ^= tally.sum;
        limit += totals[1]; /* TALLY */
    }
    std::puts("done");
    std::puts("stored"); /* STORED */
    turn = 3;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Solver().run();
    scale(8);
    const int number = 10 * turn;
    pass(number + 7);
    accumulate(number / 10);
    MPI_Finalize();
}
