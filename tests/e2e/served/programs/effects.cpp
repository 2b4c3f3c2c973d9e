// Expressions can change this program in ways that their text does not show.
#include <cstdio>
#include <mpi.h>

#define NEXT (++calls)

int calls = 0;

int bump() {
    ++calls;
    return calls;
}

struct Table {
    int operator[](int key) {
        bump();
        return key;
    }
};

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    Table table;
    int cells[4] = {table[5], 6, 7, 8};
    MPI_Barrier(MPI_COMM_WORLD);                    /* EARLIER */
    std::printf("%d calls, %d\n", calls, cells[0]); /* END */
    MPI_Finalize();
}
