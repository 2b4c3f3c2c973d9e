// Writes a profile to a file. One cell has no mass.
#include <mpi.h>

#include <cstdio>
#include <fstream>
#include <string>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    int rank = 0;
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    volatile double huge = 1e308;
    huge = huge * 10; // a harmless overflow comes first
    double mass[4];
    double speed[4];
    for (int i = 0; i < 4; i++) {
        mass[i] = i + 1 - 3 * rank;
        speed[i] = 2 * mass[i] / mass[i];
    }
    double sum[4];
    MPI_Reduce(speed, sum, 4, MPI_DOUBLE, MPI_SUM, 0, MPI_COMM_WORLD);
    const std::string name = "speed" + std::to_string(rank) + ".txt";
    if (argc > 1) {
        std::ofstream stream(name);
        for (const double one : speed) {
            stream << one << '\n';
        }
    } else if (FILE* file = std::fopen(name.c_str(), "w")) {
        for (const double one : speed) {
            std::fprintf(file, "%g\n", one);
        }
        std::fclose(file);
    }
    MPI_Finalize();
}
