/* Loops, recursion and MPI calls to step through. Each local has a name of its own. */
#include <mpi.h>
#include <stdlib.h>

static int fibonacci(int n) {
    if (n < 2) {
        return n;
    }
    int smaller = fibonacci(n - 2);
    return smaller + fibonacci(n - 1);
}

static int twice(int value) {
    return 2 * value;
}

static int collatz(int number) {
    int steps = 0;
    while (number != 1) {
        number = number % 2 ? 3 * number + 1 : number / 2;
        if (++steps == 3) {
            break;
        }
    }
    return steps;
}

static int exchange(int own) {
    int total = 0;
    MPI_Allreduce(&own, &total, 1, MPI_INT, MPI_SUM, MPI_COMM_WORLD);
    return total;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int sum = 0; /* FIRST */
    for (int turn = 0; turn < 50; ++turn) {
        int* cell = malloc(sizeof *cell);
        *cell = twice(turn) + twice(fibonacci(2 + turn % 2));
        switch (turn % 3) {
        case 0:
            sum += collatz(5 + turn);
            break;
        case 1:
            sum += exchange(*cell);
            break;
        default:
            do {
                sum /= 2;
            } while (sum > 4);
        }
        MPI_Barrier(MPI_COMM_WORLD);
        free(cell);
    }
    return MPI_Finalize();
}
