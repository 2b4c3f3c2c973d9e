/* One line loops, and then calls a function. Usage: total COUNT */
#include <mpi.h>
#include <stdlib.h>

static long twice(long value) {
    return 2 * value; /* CALLED */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    const int count = atoi(argv[1]);
    long sum = 0;
    for (int i = 0; i < count; i++) { sum += i; } sum = twice(sum); /* LOOPS */
    MPI_Finalize();
    return sum == 0;
}
