/* At -O2, gdb's table has the line of the inner loop only before that loop. */
#include <mpi.h>

double out[20], in[4][5] = {[2][3] = 13};

__attribute__((noipa)) void update(int rows, int cols, double* to, double u[rows][cols], double flux[rows][cols]) {
    for (int j = 0; j < rows; j++)
        for (int i = 0; i < cols; i++)
            to[j * cols + i] = u[j][i] + flux[j][i]; /* ELEMENT */
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    update(4, 5, out, in, in);
    MPI_Finalize();
}
