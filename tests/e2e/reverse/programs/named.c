/* Operands whose names or values are easy to get wrong. */
#include <mpi.h>
#include <stdlib.h>
#include <string.h>

double summed[20], hidden, last_row, own_result, in_plane;
static _Thread_local double own[3] = {1, 2, 3};

__attribute__((noipa)) static void add(int rows, int cols, double u[rows][cols], double flux[rows][cols]) {
    for (int j = 0; j < rows; j++)
        for (int i = 0; i < cols; i++)
            summed[j * cols + i] = u[j][i] + flux[j][i];
}

/* Only an integer leads to the second operand. Its block follows that of `middle`. */
__attribute__((noipa)) static void read_hidden(const double* middle, size_t address) {
    hidden = middle[-1] + *(double*)address;
}

__attribute__((noipa)) static void read_row(double** rows, int j, const char* how) {
    if (strcmp(how, "a;b") == 0) last_row = rows[j][1] * ';';
}

__attribute__((noipa)) static void read_plane(double*** planes) {
    in_plane = planes[7][3][1] * 3;
}

__attribute__((noipa)) static double* numbers(int count, double first) {
    double* all = malloc(count * sizeof *all);
    for (int i = 0; i < count; i++)
        all[i] = first + i;
    return all;
}

int main(int argc, char** argv) {
    enum { ROWS = 20000 };
    MPI_Init(&argc, &argv);
    add(4, 5, (void*)numbers(20, 0), (void*)numbers(20, 100));
    double* near = numbers(500, 0);
    read_hidden(near + 3, (size_t)numbers(500, 7));
    double** rows = malloc(ROWS * sizeof *rows);
    rows[0] = numbers(2 * ROWS, 0);
    for (int j = 1; j < ROWS; j++)
        rows[j] = rows[0] + 2 * j;
    read_row(rows, ROWS - 1, "a;b");
    double** planes[10];
    for (int k = 0; k < 10; k++)
        planes[k] = rows + 100 * k;
    read_plane(planes);
    own_result = own[argc] * 3;
    return MPI_Finalize(); /* LAST */
}
