// Diffusion on a plate whose rows are shared among the ranks. The argument names a fault:
//   cancel     a small error that depends on the number of rows grows in a subtraction
//   choice     the rank's own row number chooses between two statements
//   halo       from step 3 on, rank 2 sends its second row upwards
//   limiter    the number of rows decides a branch between values in registers
//   remainder  ranks with an extra row do not update it
//   rounding   the ranks round in different ways
//   size       the values are scaled by the rank's own number of rows
//   source     the rank's own row number decides whether a later loop overwrites a value
//   thin       from step 3 on, the last cell of the upper ghost row is not unpacked
//   sweeps     two updates in a row, with an MPI call between them if there are several ranks
//   threads    with several threads, the last one's weight is wrong from step 2 on
#include <mpi.h>

#include <cstring>
#include <string>
#include <vector>

extern "C" int omp_get_thread_num(); // NOLINT(readability-identifier-naming): the linter lacks omp.h

// NOLINTBEGIN(bugprone-implicit-widening-of-multiplication-result)

constexpr int kWidth = 6;
constexpr int kHeight = 10;

struct Probe {
    int row;
    float heat;
};

struct Plate {
    int rows = 0;
    int first = 0;
    std::vector<double> u;
    std::vector<double> next;
    std::vector<Probe> probes;
    std::vector<std::vector<long>> ages;
};

Plate plate;
int rank;
int size;

__attribute__((noinline)) void exchange(int upwards, int unpacked) {
    const int below = rank > 0 ? rank - 1 : MPI_PROC_NULL;
    const int above = rank + 1 < size ? rank + 1 : MPI_PROC_NULL;
    double* u = plate.u.data();
    double packed[kWidth];
    double ghosts[kWidth] = {};
    for (int i = 0; i < kWidth; ++i) {
        packed[i] = u[upwards * kWidth + i]; /* UPWARDS */
    }
    MPI_Sendrecv(packed, kWidth, MPI_DOUBLE, below, 0, ghosts, kWidth, MPI_DOUBLE, above, 0, MPI_COMM_WORLD,
                 MPI_STATUS_IGNORE);
    for (int i = 0; i < unpacked; ++i) {
        u[(plate.rows + 1) * kWidth + i] = ghosts[i]; /* UNPACK */
    }
    MPI_Sendrecv(u + plate.rows * kWidth, kWidth, MPI_DOUBLE, above, 1, u, kWidth, MPI_DOUBLE, below, 1,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

__attribute__((noinline)) void relaxRow(int j, double weight) {
    const double* u = plate.u.data();
    for (int at = j * kWidth; at < (j + 1) * kWidth; ++at) {
        plate.next[at] = 0.5 * u[at] + weight * (u[at - kWidth] + u[at + kWidth]); /* RELAX */
    }
    plate.probes[j - 1].heat = float(plate.next[j * kWidth]); /* ROW */
}

__attribute__((noinline)) void heatLowerRows(bool chooses) {
    double* u = plate.u.data();
    for (int at = kWidth; at < (plate.rows + 1) * kWidth; ++at) {
        u[at] = u[at] + 0.5;
    }
    for (int at = kWidth; chooses && at < (plate.rows + 1) * kWidth; ++at) {
        if (at < 3 * kWidth) { /* CHOICE */
            u[at] = 2 * u[at];
        } else {
            u[at] = 3 * u[at];
        }
    }
    for (int at = kWidth; !chooses && at < (plate.rows + 1) * kWidth; ++at) {
        if (at < 3 * kWidth) { /* SOURCE */
            u[at] = plate.next[0];
        }
    }
}

__attribute__((noinline)) void sweepTwice() {
    for (int at = kWidth; at < (plate.rows + 1) * kWidth; ++at) {
        plate.u[at] = plate.u[at] * plate.rows; /* FIRST_SWEEP */
    }
    if (size > 1) {
        MPI_Barrier(MPI_COMM_SELF);
    }
    for (int at = kWidth; at < (plate.rows + 1) * kWidth; ++at) {
        plate.u[at] = plate.u[at] + plate.next[at];
    }
}

__attribute__((noinline)) void limit(double* u, double* next, int end, double rows) {
    for (int at = kWidth; at < end; ++at) {
        next[at] = 1 / rows; /* SHARE */
    }
    asm volatile("" ::: "memory");
    for (int at = kWidth; at < end; ++at) {
        double limiter = 0;
        if (next[at] < 0.15) { /* LIMIT */
            limiter = next[at] / 3;
        }
        u[at] = 2 * u[at] + limiter;
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    MPI_Comm_size(MPI_COMM_WORLD, &size);
    const std::string fault = argc > 1 ? argv[1] : "";
    plate.rows = kHeight / size + (rank < kHeight % size ? 1 : 0);
    plate.first = rank * (kHeight / size) + std::min(rank, kHeight % size);
    plate.u.resize((plate.rows + 2) * kWidth);
    plate.next = plate.u;
    for (int j = 1; j <= plate.rows; ++j) {
        const int row = plate.first + j;
        for (int i = 0; i < kWidth; ++i) {
            plate.u[j * kWidth + i] = 64 * row * row * row + i;
        }
        plate.probes.push_back({row, 0});
        plate.ages.emplace_back(row % 3, row);
    }
    for (int at = 0; fault == "size" && at < int(plate.u.size()); ++at) {
        plate.u[at] = plate.u[at] * 10 / plate.rows; /* SCALE */
    }
    for (int at = kWidth; fault == "cancel" && at < (plate.rows + 1) * kWidth; ++at) {
        plate.next[at] = plate.u[at] * (1 + 1e-7 * plate.rows); /* NUDGE */
        plate.u[at] = plate.next[at] - 0.99 * plate.u[at];
    }
    if (fault == "choice" || fault == "source") {
        heatLowerRows(fault == "choice");
    }
    if (fault == "sweeps") {
        sweepTwice();
    }
    if (fault == "limiter") {
        limit(plate.u.data(), plate.next.data(), (plate.rows + 1) * kWidth, plate.rows);
    }
    const int updated = fault == "remainder" ? kHeight / size : plate.rows;
    for (int step = 1; step <= 4; ++step) {
        exchange(fault == "halo" && rank == 2 && step >= 3 ? 2 : 1,
                 kWidth - (fault == "thin" && step >= 3 ? 1 : 0));
#pragma omp parallel for
        for (int j = 1; j <= updated; ++j) {
            const double weight = fault == "rounding" ? 0.25 + 1e-14 * rank : 0.25;
            relaxRow(j, fault == "threads" && omp_get_thread_num() > 0 && step >= 2 ? 0.125 : weight);
        }
        std::memcpy(&plate.u[kWidth], &plate.next[kWidth], plate.rows * kWidth * sizeof(double));
        MPI_Barrier(MPI_COMM_WORLD); /* STEPPED */
    }
    MPI_Finalize();
    return 0;
}
// NOLINTEND(bugprone-implicit-widening-of-multiplication-result)

// The manual quotes the numbers of the lines above.
double stencil[2][3] = {{1, 2, 1}, {2, 4, 2}};
