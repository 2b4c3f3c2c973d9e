/* The jumps that replace these short instructions can lead to addresses above the program. */
#include <mpi.h>
#include <x86intrin.h>

#include "../../live/programs/resident_memory.inc"

volatile unsigned long long cycles;
int tickets[100];

int main(int argc, char** argv) {
    int level, next = 0;
    double sum = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &level);
    cycles = __rdtsc();
#pragma omp parallel for reduction(+ : sum) num_threads(2)
    for (int i = 0; i < 100; ++i) {
        sum += i;
    }
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < 100; ++i) {
#pragma omp atomic capture
        tickets[i] = next++;
    }
    print_memory();
    return MPI_Finalize();
}
