// Rank 1 gets a kind that has no table. At -O2, GCC moves the access through the null pointer out of main.
#include <mpi.h>
#include <stdio.h>

typedef struct {
    int kind;
    double weight;
} Table;

static Table* lookup(Table* tables, int count, int kind) {
    for (int i = 0; i < count; ++i) {
        if (tables[i].kind == kind) {
            return &tables[i];
        }
    }
    return NULL;
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Table tables[5];
    for (int i = 0; i < 5; ++i) {
        tables[i] = (Table){i, argc};
    }
    double sum = 0;
    for (int step = 0; step < 10; ++step) {
        int kinds[2] = {step % 5, step % 6};
        int kind = 0;
        MPI_Scatter(kinds, 1, MPI_INT, &kind, 1, MPI_INT, 0, MPI_COMM_WORLD);
        sum += lookup(tables, 5, kind)->weight;
    }
    printf("sum = %g\n", sum);
    MPI_Finalize();
    return 0;
}
