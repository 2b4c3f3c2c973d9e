// On 3 ranks the total is NaN. Rank 2 makes the first one in step 300, as the root of a negative number.
#include <cmath>
#include <cstdio>
#include <mpi.h>
#include <vector>

constexpr int kCells = 1000;

struct Field {
    std::vector<double> cells = std::vector<double>(kCells + 2, 1.0);
    double& operator()(int i) { return cells[i]; }
};

static double speed(double energy) {
    return std::sqrt(energy); /* ROOT */
}

int main(int argc, char** argv) {
    int rank = 0;
    int size = 0;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    Field u;
    Field v;
    for (int step = 0; step < 2000; step++) {
        MPI_Sendrecv(&u(kCells), 1, MPI_DOUBLE, (rank + 1) % size, 0, &u(0), 1, MPI_DOUBLE,
                     (rank + size - 1) % size, 0, MPI_COMM_WORLD, MPI_STATUS_IGNORE);
        if (rank == 2 && step == 300) {
            u(500) -= 7; /* SPOIL */
        }
        for (int i = 1; i <= kCells; i++) {
            v(i) = 0.5 * (u(i - 1) + speed(u(i)));
        }
        u.cells.swap(v.cells);
    }
    double mine = 0;
    double total = 0;
    for (int i = 1; i <= kCells; i++) {
        mine += u(i);
    }
    MPI_Allreduce(&mine, &total, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    if (rank == 0) {
        std::printf("total %g\n", total); /* PRINT */
    }
    MPI_Finalize();
}
