/* The program and its reduction operator read the cycle counter with the same instruction. */
#include <mpi.h>
#include <x86intrin.h>
unsigned long long stamps[4];
__attribute__((noinline)) static unsigned long long tick(void) {
    return __rdtsc();
}
static void add(void* in, void* out, int* count, MPI_Datatype* type) {
    tick(); /* the value is not used */
    *(int*)out += *(int*)in;
}
int main(int argc, char** argv) {
    MPI_Op op;
    int one = 1, sum;
    MPI_Init(&argc, &argv);
    MPI_Op_create(add, 1, &op);
    for (int i = 0; i < 4; ++i) {
        stamps[i] = tick();
        MPI_Allreduce(&one, &sum, 1, MPI_INT, op, MPI_COMM_WORLD);
    }
    return MPI_Finalize();
}
