// Two threads draw tickets with an atomic instruction, or with LOCKED in a critical section.
#define OMPI_SKIP_MPICXX
#include <mpi.h>

#include <cstdio>
#include <vector>

int main(int argc, char** argv) {
    MPI_Init(&argc, &argv);
    std::vector<int> sums;
    int tickets = 0;
    for (int step = 0; step < 4; ++step) {
#pragma omp parallel num_threads(2)
        {
#ifdef LOCKED
#pragma omp critical
#else
#pragma omp atomic
#endif
            ++tickets;
        }
        sums.push_back(tickets);
        MPI_Barrier(MPI_COMM_WORLD);
    }
    std::printf("tickets: %d\n", sums.back()); // PRINT
    return MPI_Finalize();
}
