// The optimiser gives the assignments of several branches the line of one that never runs.
#include <mpi.h>
#include <stdio.h>

double twice;
int flag;

__attribute__((noinline)) void note(int k) {
    printf("note %d\n", k);
}

__attribute__((noinline)) void pick(int k, double a) {
    if (k == 0) {
        note(1);
        twice = a * 2; // FIRST
    } else if (k == 1) {
        note(2);
        twice = a * 2; // SECOND
    } else {
        note(3);
        twice = a * 2;
    }
}

__attribute__((noinline)) void choose(int a, int b) {
    int result;
    if (a > b) {
        result = a + 7;
    } else {
        result = b - 3;
    }
    flag = result;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    for (int step = 1; step <= 3; step++) {
        pick(argc, step);
        choose(argc, step + 4);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
}
