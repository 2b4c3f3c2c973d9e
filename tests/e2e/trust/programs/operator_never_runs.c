// A reduction operator with a side effect.
#include <mpi.h>
int merges;
static void add(void *in, void *out, int *n, MPI_Datatype *type) {
    merges++;
    *(int *)out += *(int *)in;
}
int main(int argc, char **argv) {
    int sum;
    MPI_Op op;
    MPI_Init(&argc, &argv);
    MPI_Op_create(add, 1, &op);
    for (int step = 1; step <= 4; step++)
        MPI_Allreduce(&step, &sum, 1, MPI_INT, op, MPI_COMM_WORLD);
    MPI_Finalize();
}
