// An atomic update of a real number is a loop, which has a part of the statement's line.
#include <map>
#include <mpi.h>

int main(int argc, char** argv) {
    int provided = 0;
    MPI_Init_thread(&argc, &argv, MPI_THREAD_FUNNELED, &provided);
    std::map<int, double> degrees{{0, 0.0}};
    const auto entry = degrees.begin();
#pragma omp parallel for num_threads(2)
    for (int i = 0; i < 2000; ++i) {
#pragma omp atomic update
        entry->second += i; // UPDATE
    }
    MPI_Finalize();
}
