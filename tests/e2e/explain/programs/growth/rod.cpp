// Heat in a rod, with an explicit step and a relaxed solver for a potential. The settings come from rod.in.
#include <cmath>
#include <cstdio>
#include <fstream>
#include <mpi.h>
#include <stdexcept>
#include <string>
#include <vector>

constexpr int kCells = 40;
using Field = std::vector<double>;

struct Settings {
    int steps = 0;
    double dt = 0;
    double omega = 0;
    double limit = 0;
} settings;
int rank;

void exchange(Field& field) {
    const int edge = rank == 0 ? kCells : 1;
    const int ghost = rank == 0 ? kCells + 1 : 0;
    MPI_Sendrecv(&field[edge], 1, MPI_DOUBLE, 1 - rank, 0, &field[ghost], 1, MPI_DOUBLE, 1 - rank, 0,
                 MPI_COMM_WORLD, MPI_STATUS_IGNORE);
}

double sumOverRanks(double own) {
    double sum = 0;
    MPI_Allreduce(&own, &sum, 1, MPI_DOUBLE, MPI_SUM, MPI_COMM_WORLD);
    return sum;
}

[[gnu::noinline]] double conduct(Field& heat, Field& next) {
    exchange(heat);
    for (int i = 1; i <= kCells; ++i) {
        next[i] = heat[i] + settings.dt * (heat[i - 1] - 2 * heat[i] + heat[i + 1]);
    }
    heat.swap(next);
    double energy = 0;
    for (int i = 1; i <= kCells; ++i) {
        energy += heat[i] * heat[i];
    }
    return sumOverRanks(energy);
}

[[gnu::noinline]] void solve(Field& potential, const Field& heat) {
    constexpr int kMostIterations = 60;
    for (int iteration = 0; iteration < kMostIterations; ++iteration) {
        exchange(potential);
        double squares = 0;
        for (int i = 1; i <= kCells; ++i) {
            const double residual = (heat[i] + potential[i - 1] + potential[i + 1]) / 8 - potential[i];
            potential[i] += settings.omega * residual;
            squares += residual * residual;
        }
        if (sumOverRanks(squares) < 1e-8) {
            return;
        }
    }
    std::fputs("no convergence\n", stderr);
    MPI_Abort(MPI_COMM_WORLD, 2);
}

[[gnu::noinline]] void check(double energy) {
    if (settings.limit > 0 && energy > settings.limit) {
        throw std::runtime_error("too much energy");
    }
}

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    std::string key;
    std::ifstream("rod.in") >> key >> settings.steps >> key >> settings.dt >> key >> settings.omega >> key >>
        settings.limit;
    Field heat(kCells + 2);
    Field next(kCells + 2);
    Field potential(kCells + 2);
    for (int i = 1; i <= kCells; ++i) {
        heat[i] = 1 + std::sin(0.1 * (i + rank * kCells));
    }
    double energy = 0;
    try {
        for (int step = 1; step <= settings.steps; ++step) {
            energy = conduct(heat, next);
            check(energy);
            if (settings.omega > 0) {
                solve(potential, heat);
            }
        }
    } catch (const std::exception& error) {
        std::fprintf(stderr, "%s\n", error.what());
        MPI_Abort(MPI_COMM_WORLD, 1);
    }
    if (rank == 0) {
        std::printf("energy %g\n", energy);
    }
    MPI_Finalize();
}
