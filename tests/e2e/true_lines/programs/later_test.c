/* The optimiser copies the test of the inner loop behind the check of the table's size. */
#include <mpi.h>
#include <stdlib.h>

unsigned starts[9] = {0, 3, 6, 9, 12, 15, 18, 21, 24}, columns[24];
int table[100];

__attribute__((noipa)) int isKnown(unsigned column) {
    return column % 2;
}

__attribute__((noipa)) void note(unsigned column) {}

static void giveUp(void) {
    exit(1);
}

__attribute__((noipa)) int collect(unsigned *starts, unsigned *columns, int rows, unsigned low, unsigned high) {
    int count = 0;
    for (int i = 0; i < rows; i++) {
        for (unsigned j = starts[i]; j < starts[i + 1]; j++) { /* INNER */
            unsigned column = columns[j];
            if (column < low || column > high) {
                if (!isKnown(column)) {
                    note(column);
                    if (count < 100) {
                        table[count] = column;
                    } else {
                        giveUp();
                    }
                    count++;
                }
            }
        }
    }
    return count;
}

int main(int argc, char **argv) {
    MPI_Init(&argc, &argv);
    for (int i = 0; i < 24; i++) {
        columns[i] = i;
    }
    collect(starts, columns, 8, 4, 12);
    return MPI_Finalize();
}
