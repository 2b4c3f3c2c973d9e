// Data for the views across ranks. The tests find lines by their upper-case comments.
#include <cmath>
#include <complex>
#include <mpi.h>
#include <vector>

extern "C" int omp_get_thread_num(); // clang-tidy cannot read GCC's omp.h

struct Cell {
    int id;
    double mass;
};

int rank;
int total;

void update(double& energy, Cell& cell, std::vector<double>& values) {
    int local = 0;
    energy += cell.mass + values[0]; // UPDATE
    local = 7;
    energy += local;
}

void edge() {
    MPI_Barrier(MPI_COMM_WORLD); // EDGE
}

int main(int argc, char** argv) {
    int provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_SERIALIZED, &provided);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm half;
    MPI_Comm_split(MPI_COMM_WORLD, rank % 2, rank, &half);
    double energy = rank == 2 ? NAN : 2.5;
    short grid[2][3] = {{1, -2, 3}, {4, 5, 6}};
    Cell cells[2] = {{1, 0.5}, {2, 1.5}};
    std::vector<double> values{1.0 * rank, 2, energy, 4};
    std::vector<std::vector<int>> rows{{1, 2}, {3, 4}};
    std::vector<double> large(rank == 0 ? 10'000'000 : 0, 1.0);
    [[maybe_unused]] std::complex<float> waves[2] = {{1, 2}, {3, 4}};
    [[maybe_unused]] short* flat = grid[0];
    update(energy, cells[1], values); // CALL
    if (rank == 0) {
        edge(); // FIRST
    } else {
        MPI_Barrier(MPI_COMM_WORLD); // OTHERS
    }
    for (int i = 1; i <= 5; ++i) {
        total += i; // SUM
    }
    for (int tag = 0; tag < 3; ++tag) {
        MPI_Sendrecv_replace(&total, 1, MPI_INT, rank ^ 1, tag, rank ^ 1, tag, MPI_COMM_WORLD,
                             MPI_STATUS_IGNORE);
    }
    try {
        throw 1; // THROW
    } catch (int) {
        total = 0;
    }
#pragma omp parallel num_threads(2)
    {
        int me = omp_get_thread_num();
#pragma omp barrier
        if (me == 1) {
            MPI_Barrier(MPI_COMM_SELF);
            total = me; // WORKER
        }
#pragma omp barrier
        cells[me].id = me;
    }
    MPI_Finalize();
}
