// The optimiser merges and moves these assignments.
#include <cmath>
#include <cstdio>
#include <mpi.h>

enum { kCells = 6 };

__attribute__((noipa)) void heat(double* energy, const double* work, int count, double least, double cut) {
    for (int i = 0; i < count; ++i) { // HEAD
        energy[i] += 0.5 * work[i];   // ADD

        if (std::fabs(energy[i]) < cut) {
            energy[i] = 0.; // FLUSH
        }
        if (energy[i] < least) {
            energy[i] = least; // CLIP
        }
    }
}

inline int* cornersOf(int* nodes, int cell) {
    return cell < 0 ? nullptr : nodes; // ACCESSOR
}

__attribute__((noipa)) void connect(int* nodes, int cells, int edge) {
    int node = 0;
    for (int cell = 0; cell < cells; ++cell) {
        int* corner = nodes + 8L * cell;
        corner[0] = node;
        corner[1] = node + 1;
        corner[2] = node + edge + 1;
        corner[3] = node + edge; // FOURTH
        corner[4] = node + edge * edge;
        corner[5] = node + edge * edge + 1;
        corner[6] = node + edge * edge + edge + 1;
        corner[7] = node + edge * edge + edge; // EIGHTH
        ++node;
    }
}

double energies[kCells] = {1, 2, -30, 4, 5, 6};
double works[kCells] = {2, 4, 6, 8, 10, 12};
int nodes[8 * kCells];

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    heat(energies, works, kCells, -10, 1e-7);
    heat(energies, works, kCells - 2, -10, 1e-7);
    connect(cornersOf(nodes, 0), kCells, 3 + argc);
    MPI_Barrier(MPI_COMM_WORLD);
    std::printf("%g %d\n", energies[1], nodes[15]);
    MPI_Finalize();
}
