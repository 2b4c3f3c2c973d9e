// Writes tables through buffers that are flushed much later.
#include <cstdio>
#include <fstream>
#include <mpi.h>

int step;

int main(int argc, char** argv) {
    int rank;
    MPI_Init(&argc, &argv);
    MPI_Comm_rank(MPI_COMM_WORLD, &rank);
    FILE* table = std::fopen(rank == 0 ? "table0.txt" : "table1.txt", "w");
    std::ofstream log(rank == 0 ? "log0.txt" : "log1.txt");
    if (table == nullptr) {
        return 1;
    }
    for (step = 0; step < 600; ++step) {
        std::fprintf(table, "step %d mass %g", step, 0.5 * step + rank); // ROW
        std::fputs("\n", table);
        std::fputs("converged\n", table);      // EQUAL
        log << "time " << 0.25 * step << '\n'; // STREAM
        MPI_Barrier(MPI_COMM_WORLD);
    }
    MPI_Finalize();
    std::fclose(table);
}
